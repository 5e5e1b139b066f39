import Remoting

/// What this node has served since it started.
package struct Counters: Hashable, Sendable {
    /// Every command that was no response.
    package var requests = 0
    /// Accepted registrations, heartbeats among them.
    package var registrations = 0
    /// Registrations that repeated the last one, so that only a time stamp moved.
    package var heartbeats = 0
    /// Accepted registrations that were no repetition.
    package var changedRegistrations = 0
    /// Route requests.
    package var lookups = 0
    /// Route requests for a topic without a route.
    package var lookupMisses = 0
    /// Route requests answered from bytes that were kept for the groups. Not in the status.
    package var cachedRoutes = 0
    /// Route requests answered with "name server not ready"; counted among `errors`, too. Not in the status.
    package var refusedLookups = 0
    /// Answers with another code than success, missed lookups left out.
    package var errors = 0
    /// Registration bodies that were parsed.
    package var decodedBodies = 0
    /// Those of them of which only the topics were read that stood otherwise before. Not in the status.
    package var partlyReadBodies = 0
    /// Routes for which a group had to be encoded first, or that were encoded as a whole.
    package var encodedRoutes = 0
    /// Replicas that expired.
    package var expirations = 0
    /// Replicas removed because their connection closed.
    package var closedConnections = 0
    /// Requests to unregister.
    package var unregistrations = 0
    /// BROKER_HEARTBEAT (904) and QUERY_DATA_VERSION (322): signs of life without content.
    package var lightHeartbeats = 0
    /// Requests with a code that nobody serves.
    package var unknownRequests = 0

    /// Each counter with its name, in the order of a node's status.
    var named: [(name: String, value: Int)] {
        [
            ("requests", requests), ("registrations", registrations), ("heartbeats", heartbeats),
            ("changedRegistrations", changedRegistrations), ("lookups", lookups), ("lookupMisses", lookupMisses),
            ("errors", errors), ("decodedBodies", decodedBodies), ("encodedRoutes", encodedRoutes),
            ("expirations", expirations), ("closedConnections", closedConnections),
            ("unregistrations", unregistrations), ("lightHeartbeats", lightHeartbeats),
            ("unknownRequests", unknownRequests),
        ]
    }

    /// These counts of what brokers did, with the counts of requests, lookups and errors from `other`.
    func adding(_ other: Counters) -> Counters {
        var all = self
        (all.requests, all.errors, all.unknownRequests) = (other.requests, other.errors, other.unknownRequests)
        (all.lookups, all.lookupMisses, all.refusedLookups) = (other.lookups, other.lookupMisses, other.refusedLookups)
        (all.cachedRoutes, all.encodedRoutes) = (other.cachedRoutes, other.encodedRoutes)
        return all
    }
}
