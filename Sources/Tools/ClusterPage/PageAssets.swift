import HTTPServer

/// What a browser loads, from the files in Assets, which are compiled in.
enum PageAssets {
    static let page = asset(PackageResources.page_html, "text/html; charset=utf-8")

    /// The texts of each language, as JSON. They are served as JavaScript modules, so that they load with the scripts.
    static let texts = [
        "events.zh-CN": PackageResources.events_zh_CN_json,
        "problems.zh-CN": LineEncoder.chineseTemplates,
        "en": PackageResources.en_json, "zh-CN": PackageResources.zh_CN_json,
    ]

    /// Style and scripts by their names below `/page`.
    static let parts: [String: HTTPResponse] = {
        let scripts = [
            "charts": PackageResources.charts_js,
            "clients": PackageResources.clients_js,
            "demo": PackageResources.demo_js,
            "details": PackageResources.details_js,
            "events": PackageResources.events_js,
            "keyvalues": PackageResources.keyvalues_js,
            "kinds": PackageResources.kinds_js,
            "language": PackageResources.language_js,
            "matrix": PackageResources.matrix_js,
            "members": PackageResources.members_js,
            "nodes": PackageResources.nodes_js,
            "page": PackageResources.page_js,
            "problems": PackageResources.problems_js,
            "requests": PackageResources.requests_js,
            "sentences": PackageResources.sentences_js,
            "stream": PackageResources.stream_js,
            "switches": PackageResources.switches_js,
            "topics": PackageResources.topics_js,
            "traffic": PackageResources.traffic_js,
            "verdict": PackageResources.verdict_js,
            "views": PackageResources.views_js,
            "words": PackageResources.words_js,
        ].merging(texts.mapValues { Array("export default ".utf8) + $0 }) { script, _ in script }
        var parts = ["page.css": asset(PackageResources.page_css, "text/css; charset=utf-8")]
        for (name, bytes) in scripts { parts["\(name).js"] = asset(bytes, "text/javascript; charset=utf-8") }
        return parts
    }()

    /// Nothing but what this server serves is loaded or run, nothing is sent elsewhere, and nobody may frame the page, where its
    /// switches could be clicked unseen.
    private static let policy =
        "default-src 'none'; script-src 'self'; style-src 'self'; connect-src 'self'; img-src data:; base-uri 'none'; "
        + "form-action 'none'; frame-ancestors 'none'"

    private static func asset(_ bytes: [UInt8], _ contentType: String) -> HTTPResponse {
        var response = HTTPResponse(contentType: contentType, body: bytes)
        response.fields = [
            ("Content-Security-Policy", policy), ("Referrer-Policy", "no-referrer"),
            ("Cross-Origin-Opener-Policy", "same-origin"), ("Cross-Origin-Resource-Policy", "same-origin"),
        ]
        return response
    }
}
