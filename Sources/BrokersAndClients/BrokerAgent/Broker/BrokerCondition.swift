import Remoting

/// States of a real broker that a stand-in can be put into. No NameServer sees them.
package struct BrokerCondition: Sendable {
    /// The share of its disk that is in use, and the share above which it refuses sends. RocketMQ's default limit is 0.9.
    package var diskShare = 0.0, diskLimit = 0.9
    /// It is a `SYNC_MASTER` without a slave, so it stores messages and does not confirm them.
    package var lacksSlave = false
    /// A tool occupies its admin threads, so statistics get no answer in time. Sends have their own threads.
    package var isAdminBusy = false
    /// It has ACL 1.0, and no client has an account.
    package var wantsAccount = false

    package init() {}

    /// Why it refuses a request; nil if it does not.
    func refusal(of request: Int32) -> Refusal? {
        let isSend = [RequestCode.sendMessage, RequestCode.sendMessageV2, RequestCode.sendBatchMessage].contains(
            request)
        if wantsAccount {
            let remark = "org.apache.rocketmq.acl.common.AclException: No accessKey is configured"
            return Refusal(code: ResponseCode.systemError, remark: remark)
        }
        guard isSend, diskShare > diskLimit else { return nil }
        return Refusal(code: ResponseCode.serviceNotAvailable, remark: "service not available now; the disk is full")
    }

    func ignores(_ request: Int32) -> Bool {
        isAdminBusy && [RequestCode.getTopicStatsInfo, RequestCode.getBrokerRuntimeInfo].contains(request)
    }
}
