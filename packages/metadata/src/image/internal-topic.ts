export const CONSUMER_OFFSETS = '__consumer_offsets'
export const TRANSACTION_STATE = '__transaction_state'
export const SHARE_GROUP_STATE = '__share_group_state'

/** Topics that belong to the brokers: clients read them and do not write or shorten them. */
export function isInternalTopic(name: string): boolean {
  return internalTopics.has(name)
}

const internalTopics: ReadonlySet<string> = new Set([CONSUMER_OFFSETS, TRANSACTION_STATE, SHARE_GROUP_STATE])

/** Internal topics, the metadata log and the audit topic: no record that a user has chosen may get into them. */
export function isReservedTopic(name: string, config: { readonly auditLogTopic?: string | undefined }): boolean {
  return isInternalTopic(name) || name === '__cluster_metadata' || name === config.auditLogTopic
}
