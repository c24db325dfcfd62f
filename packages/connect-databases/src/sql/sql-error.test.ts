import { expect, it } from 'vitest'
import { commonSettings } from '../cdc/events/capture-settings.ts'
import { captureFailure } from '../cdc/events/retry.ts'
import { postgresError } from '../postgres/postgres-client.ts'
import { settingsOf } from '../testing/fixtures.ts'
import { explainFailure, messageOf, retryAfterSchemaChange, SqlError } from './sql-error.ts'

const thrownBy = (handler: (error: unknown) => never, error: unknown) =>
  Promise.reject(error)
    .catch(handler)
    .catch((thrown) => thrown)
const lost = new SqlError('lost', { kind: 'transient' })
const unknown = new SqlError('no table', { kind: 'other', code: '1146' })

it('explains only lasting database errors, and retries only those about unknown names', async () => {
  expect(await thrownBy(explainFailure('a', 'b'), unknown)).toMatchObject({
    message: 'a: no table. b',
    kind: 'other',
    code: '1146',
    javaClass: 'java.sql.SQLException',
  })
  expect(await thrownBy(explainFailure('a'), unknown)).toMatchObject({ message: 'a: no table' })
  expect(await thrownBy(retryAfterSchemaChange, unknown)).toMatchObject({ kind: 'transient', code: '1146' })
  for (const handler of [explainFailure('a'), retryAfterSchemaChange])
    for (const error of [lost, new TypeError('bug')]) expect(await thrownBy(handler, error)).toBe(error)
  expect(messageOf(new AggregateError([lost, 'twice']))).toBe('lost; twice')
})

it("passes outages and rejected logins to the worker with a capture's retry settings", () => {
  const settings = settingsOf(commonSettings, { 'errors.max.retries': 2 })
  const retry = { retryDelayMs: 10_000, retryLimit: { setting: 'errors.max.retries', count: 2 } }
  const login = new SqlError('wrong password', { kind: 'other', failureClass: 'login' })
  expect(captureFailure(settings, lost)).toMatchObject({ name: 'RetriableError', cause: lost, ...retry })
  expect(captureFailure(settings, login)).toMatchObject({ name: 'ConnectError', cause: login, ...retry })
  expect(captureFailure(settings, unknown)).toBe(unknown)
})

it.each([
  [{ code: '23503' }, { kind: 'reference', message: 'p: m. h. Details: d', valueIndex: undefined }],
  [{ code: '23502' }, { kind: 'row', message: 'p: m. h' }],
  [
    { code: '23514', hint: undefined },
    { kind: 'row', message: 'p: m' },
  ],
  [{ code: '22003' }, { kind: 'row', code: '22003', valueIndex: 2 }],
  [{ code: '40001' }, { kind: 'transient' }],
  [{ code: '42501' }, { kind: 'other' }],
  [{ code: 'EPIPE', severity: undefined }, { kind: 'transient' }],
])("classifies PostgreSQL's error %j, and never quotes a whole row", (fields, expected) => {
  const cause = Object.assign(new Error('m'), {
    severity: 'ERROR',
    detail: 'd',
    hint: 'h',
    where: 'parameter $3',
    ...fields,
  })
  expect(postgresError(cause, 'p: ')).toMatchObject(expected)
  expect(postgresError(unknown, 'p: ')).toMatchObject({ message: 'p: no table', kind: 'other', code: '1146' })
})
