import { KafkaError } from '@ottla/protocol'
import { createTopicsRequest, createTopicsResponse } from '@ottla/protocol/messages'
import { expect, it } from 'vitest'
import { controllerBehind } from './controller.ts'
import { controllerApis } from './controller-apis.ts'

it('submits each request with its API entry and caller, and returns the response', async () => {
  const submitted: unknown[][] = []
  const answer = createTopicsResponse.create({ throttleTimeMs: 7 })
  const controller = controllerBehind(async (...submission) => {
    submitted.push(submission)
    return answer as never
  })
  const request = createTopicsRequest.create({ timeoutMs: 5 })
  const context = { apiVersion: 7, principal: 'User:alice', clientHost: '10.0.0.7', deadlineMs: 5 }
  expect(await controller.createTopics(request, context)).toBe(answer)
  expect(submitted).toEqual([[controllerApis.createTopics, request, context]])
})

it('has one entry for each API', () => {
  const keys = Object.values(controllerApis).map(({ api }) => api.key)
  expect(new Set(keys).size).toBe(keys.length)
})

it('lets clients retry only idempotent requests if the outcome is unknown', () => {
  const lost = new KafkaError('NOT_CONTROLLER')
  const heard = (row: keyof typeof controllerApis, reason = lost) =>
    (controllerApis[row].whenUnknown?.(reason) ?? reason).errorName
  expect([heard('createTopics'), heard('brokerHeartbeat')]).toEqual(['REQUEST_TIMED_OUT', 'NOT_CONTROLLER'])
  expect(heard('createTopics', new KafkaError('KAFKA_STORAGE_ERROR'))).toBe('KAFKA_STORAGE_ERROR')
})
