export const CONSUMER_OFFSETS = '__consumer_offsets'
export const TRANSACTION_STATE = '__transaction_state'
export const SHARE_GROUP_STATE = '__share_group_state'

/**
 * Whether a topic belongs to the brokers' coordinators. Clients may read it, but not produce to it or delete its
 * records.
 */
export function isInternalTopic(name: string): boolean {
  return internalTopics.has(name)
}

const internalTopics: ReadonlySet<string> = new Set([CONSUMER_OFFSETS, TRANSACTION_STATE, SHARE_GROUP_STATE])

/** Whether a topic must never receive user-supplied records: an internal topic, the metadata log or the audit topic. */
export function isReservedTopic(name: string, config: { readonly auditLogTopic?: string | undefined }): boolean {
  return isInternalTopic(name) || name === '__cluster_metadata' || name === config.auditLogTopic
}
