import CAssets
import HTTPServer

/// What a browser loads, from the files in Assets. Sources/C/CAssets/Console.c lists them and compiles them in.
enum PageAssets {
    static let page = asset(files(".html")["page"] ?? [], "text/html; charset=utf-8")

    /// The texts of each language, as JSON. They are served as JavaScript modules, so that they load with the scripts.
    static let texts = files(".json").merging(["problems.zh-CN": LineEncoder.chineseTemplates]) { file, _ in file }

    /// Style and scripts by their names below `/page`.
    static let parts: [String: HTTPResponse] = {
        let scripts = files(".js").merging(texts.mapValues { Array("export default ".utf8) + $0 }) { file, _ in file }
        var parts: [String: HTTPResponse] = [:]
        for (name, bytes) in files(".css") { parts["\(name).css"] = asset(bytes, "text/css; charset=utf-8") }
        for (name, bytes) in scripts { parts["\(name).js"] = asset(bytes, "text/javascript; charset=utf-8") }
        return parts
    }()

    /// The files with this suffix, by their names without it.
    private static func files(_ suffix: String) -> [String: [UInt8]] {
        var (files, entry) = ([String: [UInt8]](), hearsay_console_assets())
        while let name = entry.pointee.name.map({ String(cString: $0) }), let text = entry.pointee.text {
            if name.hasSuffix(suffix) { files[String(name.dropLast(suffix.count))] = Array(String(cString: text).utf8) }
            entry += 1
        }
        return files
    }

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
