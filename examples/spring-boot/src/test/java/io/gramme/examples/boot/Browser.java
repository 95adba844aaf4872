package io.gramme.examples.boot;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.CookieManager;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.springframework.context.ApplicationContext;

/** One device with its own cookies, which sends each request to the instance of the shop with the given number. */
final class Browser {
    static final String PASSWORD = "pears";

    private final CookieManager cookies = new CookieManager();
    private final HttpClient http =
            HttpClient.newBuilder().cookieHandler(cookies).build();
    private final List<? extends ApplicationContext> shops;

    Browser(List<? extends ApplicationContext> shops) {
        this.shops = shops;
    }

    private HttpRequest.Builder request(int shop, String path) {
        String port = shops.get(shop).getEnvironment().getProperty("local.server.port");
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path));
    }

    CompletableFuture<HttpResponse<String>> sendAsync(int shop, String method, String path) {
        HttpRequest request = request(shop, path)
                .method(method, HttpRequest.BodyPublishers.noBody())
                .build();
        return http.sendAsync(request, HttpResponse.BodyHandlers.ofString());
    }

    HttpResponse<String> exchange(int shop, String method, String path) {
        return sendAsync(shop, method, path).join();
    }

    /** Returns the body of a response that must have the status 200. */
    String send(int shop, String method, String path) {
        HttpResponse<String> response = exchange(shop, method, path);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return response.body();
    }

    String get(int shop, String path) {
        return send(shop, "GET", path);
    }

    private CompletableFuture<HttpResponse<String>> submitForm(
            int shop, String path, String customer, String password) {
        HttpRequest form = request(shop, path)
                .header("Content-Type", "application/x-www-form-urlencoded")
                .POST(HttpRequest.BodyPublishers.ofString("username=" + customer + "&password=" + password))
                .build();
        return http.sendAsync(form, HttpResponse.BodyHandlers.ofString());
    }

    CompletableFuture<HttpResponse<String>> register(int shop, String customer, String password) {
        return submitForm(shop, "/customers", customer, password);
    }

    /** Returns the status of the response. */
    int tryLogIn(int shop, String customer, String password) {
        return submitForm(shop, "/login", customer, password).join().statusCode();
    }

    Browser logIn(int shop, String customer) {
        assertThat(tryLogIn(shop, customer, PASSWORD)).isEqualTo(200);
        return this;
    }

    boolean isLoggedIn(int shop) {
        // Spring Security responds to the first request of a session that it has expired with 200 and a notice.
        HttpResponse<String> response = exchange(shop, "GET", "/orders");
        assertThat(response.statusCode()).as(response.body()).isIn(200, 401);
        return response.body().startsWith("{\"orders\"");
    }

    void forgetCookies() {
        cookies.getCookieStore().removeAll();
    }

    /** Returns the value of the session cookie. */
    String cookie() {
        return cookies.getCookieStore().getCookies().get(0).getValue();
    }

    /** Returns the basket that a new device sees with the given value of the session cookie. */
    String basketWith(String cookie) throws IOException, InterruptedException {
        HttpRequest request =
                request(0, "/basket").header("Cookie", "SHOP=" + cookie).build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }
}
