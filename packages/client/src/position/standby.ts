import { asExtension, hasExtension, KafkaError } from '@ottla/protocol'
import { metadataApi } from '@ottla/protocol/messages'
import { linkReadOnly } from '@ottla/protocol/records'
import type { Client } from '../client.ts'

const TAGGED_FIELDS_FROM = 9

/** Whether one of these topics is a read-only copy from another cluster. */
export function isStandby(client: Client, topics: readonly string[]): Promise<boolean> {
  return client.retrying(async () => {
    const connection = await client.anyConnection()
    if (connection.versionFor(metadataApi) < TAGGED_FIELDS_FROM) return false
    const response = await connection.send(metadataApi, {
      topics: topics.map((name) => ({ name })),
      allowAutoTopicCreation: false,
      unknownTags: asExtension(linkReadOnly, {}),
    })
    if (hasExtension(linkReadOnly, response)) return true
    // A topic that is missing on this broker may be a copy too.
    const error = response.topics.map(({ errorCode }) => KafkaError.fromCode(errorCode)).find(Boolean)
    if (error !== undefined) throw error
    return false
  })
}
