import { isUuid, METADATA_TOPIC_ID, type Uuid, ZERO_UUID } from '@ottla/protocol'

/** The topic setting that makes a new topic continue one whose segments are in remote storage. */
export const RESTORE_SETTING = 'remote.log.restore.from'

export interface RestoreSource {
  /** The id of the old topic, which is part of the keys of its objects. The new topic gets the same id. */
  readonly topicId: Uuid
  /** The first leader epoch of the new topic. It is above all epochs in the old records. */
  readonly leaderEpoch: number
}

/** Parses `ID:EPOCH`. Returns `undefined` if the setting is absent or invalid. */
export function parseRestoreSource(text: string | undefined): RestoreSource | undefined {
  const [, topicId = '', epoch] = /^(.{22}):(\d{1,9})$/.exec(text?.trim() ?? '') ?? []
  const isValid = isUuid(topicId) && topicId !== ZERO_UUID && topicId !== METADATA_TOPIC_ID
  return isValid ? { topicId, leaderEpoch: Number(epoch) } : undefined
}
