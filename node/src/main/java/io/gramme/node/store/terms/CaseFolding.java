package io.gramme.node.store.terms;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * The full case folding of Unicode 14.0 (the mappings C and F), without rules for particular languages. It has its own
 * table, because that of the JDK changes between releases, and every replica must derive the same terms for ever. Each
 * character folds on its own, so a prefix of a text remains a prefix.
 */
final class CaseFolding {
    /**
     * Hexadecimal code points, as {@code source:folded+folded}. The source {@code a-b} is a range, and {@code a/b} every
     * second code point of a range; the first folded code point advances with the source. Must never change.
     */
    private static final String TABLE = """
            41-5A:61 B5:3BC C0-D6:E0 D8-DE:F8 DF:73+73 100/12E:101 130:69+307 132/136:133 139/147:13A 149:2BC+6E
            14A/176:14B 178:FF 179/17D:17A 17F:73 181:253 182/184:183 186:254 187:188 189-18A:256 18B:18C 18E:1DD
            18F:259 190:25B 191:192 193:260 194:263 196:269 197:268 198:199 19C:26F 19D:272 19F:275 1A0/1A4:1A1
            1A6:280 1A7:1A8 1A9:283 1AC:1AD 1AE:288 1AF:1B0 1B1-1B2:28A 1B3/1B5:1B4 1B7:292 1B8:1B9 1BC:1BD 1C4:1C6
            1C5:1C6 1C7:1C9 1C8:1C9 1CA:1CC 1CB/1DB:1CC 1DE/1EE:1DF 1F0:6A+30C 1F1:1F3 1F2/1F4:1F3 1F6:195 1F7:1BF
            1F8/21E:1F9 220:19E 222/232:223 23A:2C65 23B:23C 23D:19A 23E:2C66 241:242 243:180 244:289 245:28C
            246/24E:247 345:3B9 370/372:371 376:377 37F:3F3 386:3AC 388-38A:3AD 38C:3CC 38E-38F:3CD 390:3B9+308+301
            391-3A1:3B1 3A3-3AB:3C3 3B0:3C5+308+301 3C2:3C3 3CF:3D7 3D0:3B2 3D1:3B8 3D5:3C6 3D6:3C0 3D8/3EE:3D9
            3F0:3BA 3F1:3C1 3F4:3B8 3F5:3B5 3F7:3F8 3F9:3F2 3FA:3FB 3FD-3FF:37B 400-40F:450 410-42F:430 460/480:461
            48A/4BE:48B 4C0:4CF 4C1/4CD:4C2 4D0/52E:4D1 531-556:561 587:565+582 10A0-10C5:2D00 10C7:2D27 10CD:2D2D
            13F8-13FD:13F0 1C80:432 1C81:434 1C82:43E 1C83-1C84:441 1C85:442 1C86:44A 1C87:463 1C88:A64B
            1C90-1CBA:10D0 1CBD-1CBF:10FD 1E00/1E94:1E01 1E96:68+331 1E97:74+308 1E98:77+30A 1E99:79+30A 1E9A:61+2BE
            1E9B:1E61 1E9E:73+73 1EA0/1EFE:1EA1 1F08-1F0F:1F00 1F18-1F1D:1F10 1F28-1F2F:1F20 1F38-1F3F:1F30
            1F48-1F4D:1F40 1F50:3C5+313 1F52:3C5+313+300 1F54:3C5+313+301 1F56:3C5+313+342 1F59/1F5F:1F51
            1F68-1F6F:1F60 1F80-1F87:1F00+3B9 1F88-1F8F:1F00+3B9 1F90-1F97:1F20+3B9 1F98-1F9F:1F20+3B9
            1FA0-1FA7:1F60+3B9 1FA8-1FAF:1F60+3B9 1FB2:1F70+3B9 1FB3:3B1+3B9 1FB4:3AC+3B9 1FB6:3B1+342
            1FB7:3B1+342+3B9 1FB8-1FB9:1FB0 1FBA-1FBB:1F70 1FBC:3B1+3B9 1FBE:3B9 1FC2:1F74+3B9 1FC3:3B7+3B9
            1FC4:3AE+3B9 1FC6:3B7+342 1FC7:3B7+342+3B9 1FC8-1FCB:1F72 1FCC:3B7+3B9 1FD2:3B9+308+300 1FD3:3B9+308+301
            1FD6:3B9+342 1FD7:3B9+308+342 1FD8-1FD9:1FD0 1FDA-1FDB:1F76 1FE2:3C5+308+300 1FE3:3C5+308+301 1FE4:3C1+313
            1FE6:3C5+342 1FE7:3C5+308+342 1FE8-1FE9:1FE0 1FEA-1FEB:1F7A 1FEC:1FE5 1FF2:1F7C+3B9 1FF3:3C9+3B9
            1FF4:3CE+3B9 1FF6:3C9+342 1FF7:3C9+342+3B9 1FF8-1FF9:1F78 1FFA-1FFB:1F7C 1FFC:3C9+3B9 2126:3C9 212A:6B
            212B:E5 2132:214E 2160-216F:2170 2183:2184 24B6-24CF:24D0 2C00-2C2F:2C30 2C60:2C61 2C62:26B 2C63:1D7D
            2C64:27D 2C67/2C6B:2C68 2C6D:251 2C6E:271 2C6F:250 2C70:252 2C72:2C73 2C75:2C76 2C7E-2C7F:23F
            2C80/2CE2:2C81 2CEB/2CED:2CEC 2CF2:2CF3 A640/A66C:A641 A680/A69A:A681 A722/A72E:A723 A732/A76E:A733
            A779/A77B:A77A A77D:1D79 A77E/A786:A77F A78B:A78C A78D:265 A790/A792:A791 A796/A7A8:A797 A7AA:266 A7AB:25C
            A7AC:261 A7AD:26C A7AE:26A A7B0:29E A7B1:287 A7B2:29D A7B3:AB53 A7B4/A7C2:A7B5 A7C4:A794 A7C5:282
            A7C6:1D8E A7C7/A7C9:A7C8 A7D0:A7D1 A7D6/A7D8:A7D7 A7F5:A7F6 AB70-ABBF:13A0 FB00:66+66 FB01:66+69
            FB02:66+6C FB03:66+66+69 FB04:66+66+6C FB05:73+74 FB06:73+74 FB13:574+576 FB14:574+565 FB15:574+56B
            FB16:57E+576 FB17:574+56D FF21-FF3A:FF41 10400-10427:10428 104B0-104D3:104D8 10570-1057A:10597
            1057C-1058A:105A3 1058C-10592:105B3 10594-10595:105BB 10C80-10CB2:10CC0 118A0-118BF:118C0
            16E40-16E5F:16E60 1E900-1E921:1E922
            """;

    private static final Map<Integer, String> FOLDED = parseTable();

    private CaseFolding() {}

    static String fold(String text) {
        StringBuilder out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); ) {
            int codePoint = text.codePointAt(i);
            i += Character.charCount(codePoint);
            String folded = FOLDED.get(codePoint);
            if (folded == null) {
                out.appendCodePoint(codePoint);
            } else {
                out.append(folded);
            }
        }
        return out.toString();
    }

    private static Map<Integer, String> parseTable() {
        Map<Integer, String> folded = new HashMap<>();
        for (String entry : TABLE.strip().split("\\s", -1)) {
            int[] sources = codePoints(entry.substring(0, entry.indexOf(':')));
            int[] target = codePoints(entry.substring(entry.indexOf(':') + 1));
            int step = entry.contains("/") ? 2 : 1;
            for (int source = sources[0]; source <= sources[sources.length - 1]; source += step) {
                folded.put(source, new String(target, 0, target.length));
                target[0] += step;
            }
        }
        return folded;
    }

    private static int[] codePoints(String list) {
        return Arrays.stream(list.split("[-/+]", -1))
                .mapToInt(hex -> Integer.parseInt(hex, 16))
                .toArray();
    }
}
