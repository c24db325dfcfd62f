import type { TopicImage } from '@ottla/metadata'
import { errorCodes, ZERO_UUID } from '@ottla/protocol'
import { createTopicsResponse, deleteTopicsResponse } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { resolveRetriedCreate, resolveRetriedDelete } from './retried-topic-requests.ts'

const id = 'b3R0bGEAAAFAAAAAAAAAAQ'
const old: TopicImage = { name: 'old', id, partitions: [] }
const before = { topicsByName: new Map([['old', old]]) }
const { NONE, TOPIC_ALREADY_EXISTS, INVALID_PARTITIONS } = errorCodes
const { UNKNOWN_TOPIC_OR_PARTITION, UNKNOWN_TOPIC_ID, TOPIC_AUTHORIZATION_FAILED } = errorCodes

it('treats a topic as created if it did not exist before the first attempt', () => {
  const topics = [
    { name: 'new', errorCode: TOPIC_ALREADY_EXISTS },
    { name: 'old', errorCode: TOPIC_ALREADY_EXISTS },
    { name: 'bad', errorCode: INVALID_PARTITIONS },
  ]
  const { topics: answered } = resolveRetriedCreate(createTopicsResponse.create({ topics }), before)
  expect(answered.map(({ errorCode }) => errorCode)).toEqual([NONE, TOPIC_ALREADY_EXISTS, INVALID_PARTITIONS])
})

it('treats a topic as deleted if it no longer exists', () => {
  const responses = [
    { name: 'old', topicId: ZERO_UUID, errorCode: UNKNOWN_TOPIC_OR_PARTITION },
    { name: null, topicId: id, errorCode: UNKNOWN_TOPIC_ID },
    { name: 'guarded', topicId: ZERO_UUID, errorCode: TOPIC_AUTHORIZATION_FAILED },
  ]
  const answer = resolveRetriedDelete(deleteTopicsResponse.create({ responses }))
  expect(answer.responses.map(({ errorCode }) => errorCode)).toEqual([NONE, NONE, TOPIC_AUTHORIZATION_FAILED])
})
