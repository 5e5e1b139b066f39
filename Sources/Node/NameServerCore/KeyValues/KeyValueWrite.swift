import Basics

// PUT_KV_CONFIG (100), GET_KV_CONFIG (101), DELETE_KV_CONFIG (102), GET_KVLIST_BY_NAMESPACE (219): protocol.md 2.2, 2.3.

/// A request to set or delete a key, which is not in force before it is on disk.
package struct KeyValueWrite: Sendable {
    /// What is to be on disk.
    package var change: KeyValueChange
    let isDeletion: Bool
    let arrival: Arrival
    /// By how many bytes it adds to the store.
    let growth: Int
    /// What is reserved for it in the store's `KeyValueRoom`.
    let reservation: KeyValueRoom.Change
}
