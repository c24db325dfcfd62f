// @ts-nocheck
import { expect, onTestFinished, test, vi } from 'vitest'
import { SimulatedService } from '../testing/simulated-service.ts'
import { CommandTopic } from './commands/command-topic.ts'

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

test('new tasks of a query wait while the command topic cannot be read, and then continue', () =>
  SimulatedService.run(async (sql) => {
    await sql.execute('CREATE STREAM copy AS SELECT * FROM s;')
    const catchUp = vi.spyOn(CommandTopic.prototype, 'catchUp').mockRejectedValue(new Error('no leader'))
    onTestFinished(() => catchUp.mockRestore())
    await sql.write('s', [{ key: 'a', value: { n: 1 } }])
    await sql.world.sleep(30_000)
    expect(await sql.query('SELECT * FROM copy;')).not.toContain('a,1')
    catchUp.mockRestore()
    await sql.world.sleep(30_000)
    expect((await sql.query('SELECT * FROM copy;')).filter((row) => row === 'a,1')).toHaveLength(1)
  }))
