import { HttpError } from '@ottla/http-server'
import { KafkaError } from '@ottla/protocol'
import { call, name } from './call.ts'

/** A browser waits for the response, so a longer wait is left to the CLI. */
const TIMEOUT_MS = 8_000
const ROWS_MAX = 200

export const linkReads = {
  /** Describes the cluster links, with their failed and most lagging topics first. Apache Kafka returns no `links`. */
  links: call({}, async ({ client }) => {
    const links = await client.admin.links.list().catch((error: unknown) => {
      if (error instanceof KafkaError && error.errorName === 'UNSUPPORTED_VERSION') return undefined
      throw error
    })
    const urgencyOf = ({ state }: { readonly state: string }) => (state === 'failed' ? 2 : state === 'promoted' ? 0 : 1)
    return {
      links: links?.map(({ topics, groups, ...link }) => ({
        ...link,
        topicCount: topics.length,
        groupCount: groups.length,
        topics: topics
          .toSorted((one, other) => urgencyOf(other) - urgencyOf(one) || other.lag - one.lag)
          .slice(0, ROWS_MAX)
          .map(({ partitions, ...topic }) => ({ ...topic, partitionCount: partitions.length })),
        groups: groups.toSorted((one, other) => other.lag - one.lag).slice(0, ROWS_MAX),
      })),
    }
  }),
}

export const linkChanges = { 'promote-link': cutover('promote'), 'fail-over-link': cutover('failover') }

function cutover(action: 'promote' | 'failover') {
  return call({ link: name, topic: name.optional() }, async ({ client }, { link, topic }) => {
    try {
      await client.admin.links[action](link, {
        topics: topic === undefined ? undefined : [topic],
        timeoutMs: TIMEOUT_MS,
      })
    } catch (error) {
      if (error instanceof KafkaError && error.errorName === 'REQUEST_TIMED_OUT')
        throw new HttpError(409, error.message)
      throw error
    }
  })
}
