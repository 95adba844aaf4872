package io.gramme.cli.data;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;

/** Compresses with gzip. Each flush ends a member (RFC 1952), so that an export can resume by appending to the file. */
final class GzipMembers extends FilterOutputStream {
    private @Nullable Member member = new Member();

    private final class Member extends GZIPOutputStream {
        Member() throws IOException {
            super(GzipMembers.this.out, 1 << 14);
        }

        void end() throws IOException {
            finish();
            def.end();
        }
    }

    GzipMembers(OutputStream file) throws IOException {
        super(file);
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        member = member == null ? new Member() : member;
        member.write(bytes, offset, length);
    }

    @Override
    public void flush() throws IOException {
        if (member != null) {
            member.end();
            member = null;
        }
    }
}
