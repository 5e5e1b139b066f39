import Remoting

/// What one broker holds of a static topic, and which group registered it.
struct TopicMapping {
    var owner: GroupID
    /// `info.bname`, the key under which routes show it.
    var brokerName: String
    var info: TopicQueueMappingInfo
}
