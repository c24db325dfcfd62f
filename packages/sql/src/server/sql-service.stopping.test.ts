// @ts-nocheck
import { expect, test } from 'vitest'
import { SimulatedService } from '../testing/simulated-service.ts'

test.each([
  ['TERMINATING', (service) => service.stop()],
  ['TERMINATED', (service) => service.terminate([], service.ownCaller)],
])('a server that is %s is unhealthy and takes no requests', (serverState, end) =>
  SimulatedService.run(async (sql) => {
    const { service } = sql
    await end(service)
    const healthy = { isHealthy: true }
    expect(await service.checkHealth()).toEqual({
      isHealthy: false,
      serverState,
      details: { metastore: healthy, kafka: healthy, commandRunner: healthy },
    })
    expect(await sql.attempt('SHOW TYPES;')).toMatch(/^50303/)
    expect(await sql.query('SELECT * FROM s;')).toEqual([expect.stringMatching(/^50303/)])
    await expect(service.openInserter('s', {}, service.ownCaller)).rejects.toMatchObject({ kind: 'stopping' })
  }),
)

test('a query waits for the command in its sequence number', () =>
  SimulatedService.run(async ({ service }) => {
    await expect(
      service.runQuery({ text: 'SELECT * FROM s;', commandSequenceNumber: 9 }, service.ownCaller, {}),
    ).rejects.toMatchObject({
      kind: 'behindOnCommands',
      message: 'The server has not applied command 9 yet. Try again.',
    })
  }))
