/// What has been so for how long, looked at once a second.
struct Lasting {
    private var since: [Int64?] = []

    /// For how many nanoseconds the thing of this number has been so.
    mutating func note(_ number: Int, _ isSo: Bool, at time: Int64) -> Int64 {
        while since.count <= number { since.append(nil) }
        guard isSo else {
            since[number] = nil
            return 0
        }
        let start = since[number] ?? time
        since[number] = start
        return time - start
    }
}
