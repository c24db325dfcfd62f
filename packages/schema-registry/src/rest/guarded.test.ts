import { expect, it } from 'vitest'
import type { Rights } from '../access/access.ts'
import type { Call } from './call.ts'
import { guarded } from './guarded.ts'

const rights: Rights = (operation, resource) =>
  resource === 'Subject:own' || resource === 'Config:own' || (operation === 'Read' && resource === 'Subject:seen')

function outcome(name: string, params: Call['params'] = {}): unknown {
  const routes = guarded({ [name]: () => 'done' })
  try {
    return routes[name]!({ params, query: {}, body: {}, rights })
  } catch (error) {
    const { statusCode, errorName } = error as { statusCode?: number; errorName?: string }
    return statusCode ?? errorName
  }
}

it.each([
  ['GET /subjects/:subject/versions', 'done', 'done', 'subjectNotFound'],
  ['POST /subjects/:subject', 'done', 'done', 'subjectNotFound'],
  ['POST /compatibility/subjects/:subject/versions', 'done', 'done', 'subjectNotFound'],
  ['POST /subjects/:subject/versions', 'done', 403, 403],
  ['DELETE /subjects/:subject/versions/:version', 'done', 403, 403],
  ['GET /dek-registry/v1/keks/:name/deks/:subject', 'done', 'done', 'subjectNotFound'],
  ['POST /dek-registry/v1/keks/:name/deks/:subject', 'done', 403, 403],
  ['PUT /config/:subject', 'done', 403, 403],
  ['GET /mode/:subject', 'done', 403, 403],
])('%s: %s with write permission, %s with read permission, %s without either', (name, own, seen, other) => {
  expect(['own', 'seen', 'other'].map((subject) => outcome(name, { subject }))).toEqual([own, seen, other])
})

it('protects the global config and contexts from users without permission', () => {
  expect([outcome('PUT /config'), outcome('GET /mode'), outcome('GET /subjects')]).toEqual([403, 403, 'done'])
  expect(outcome('DELETE /contexts/:context', { context: '.west' })).toBe(403)
})

it('protects KEKs from users without permission', () => {
  const keks = '/dek-registry/v1/keks'
  const allowed: Rights = (operation, resource) => operation === 'Read' && resource === 'Kek:main'
  const of = (name: string, call: Partial<Call>) => {
    const run = guarded({ [name]: () => 'done' })[name]!
    return () => run({ params: {}, query: {}, body: {}, rights: allowed, ...call })
  }
  expect(of(`GET ${keks}/:name`, { params: { name: 'main' } })()).toBe('done')
  expect(of(`GET ${keks}/:name`, { params: { name: 'other' } })).toThrow('key other')
  expect(of(`PUT ${keks}/:name`, { params: { name: 'main' } })).toThrow('key main')
  expect(of(`POST ${keks}`, { body: { name: 'new' } })).toThrow('key new')
})
