import type { Uuid } from '@ottla/protocol'
import type { CreateTopicsRequest } from '@ottla/protocol/messages'
import { expect, expectTypeOf, it } from 'vitest'
import type { RequestContext } from '../server/context.ts'
import {
  type Authorized,
  type AuthorizedController,
  type AuthorizedReplicas,
  partitionByAuthorization,
} from './authorized.ts'

// The compiler checks these assertions: without authorization, a handler cannot reach any protected resource.
it('gives handlers no way to bypass authorization', () => {
  expectTypeOf<RequestContext['broker']>().not.toHaveProperty('replicas')
  expectTypeOf<RequestContext['broker']>().not.toHaveProperty('controller')
  expectTypeOf<RequestContext['broker']>().not.toHaveProperty('groups')
  expectTypeOf<RequestContext['broker']>().not.toHaveProperty('transactions')
  expectTypeOf<RequestContext['broker']['metadata']['image']>().not.toHaveProperty('topicsByName')
  expectTypeOf<RequestContext['broker']['metadata']['image']>().not.toHaveProperty('configs')

  expectTypeOf<Uuid>().not.toExtend<Authorized<Uuid>>()
  type Produced = Parameters<AuthorizedReplicas['produce']>[0]['partitions'][number]
  expectTypeOf<Produced['topicId']>().toEqualTypeOf<Authorized<Uuid>>()
  type Described = Parameters<AuthorizedReplicas['describeProducers']>[0][number]
  expectTypeOf<Described['topicId']>().toEqualTypeOf<Authorized<Uuid>>()
  expectTypeOf<CreateTopicsRequest>().not.toExtend<Parameters<AuthorizedController['createTopics']>[0]>()
})

it('separates denied entries from allowed ones', () => {
  const { allowed, rejected } = partitionByAuthorization(['a', 'b', 'c'], (name) =>
    name === 'b' ? 'TOPIC_AUTHORIZATION_FAILED' : undefined,
  )
  expect({ allowed, rejected }).toEqual({ allowed: ['a', 'c'], rejected: ['b'] })
})
