import { expect, test } from 'vitest'
import { concatenation, Scene } from '../testing/scene.ts'

const ABORTED = 'aborted a transaction that had timed out'
const PROCESS = '5fef877b-a716-ed25-4adf-dbd1953e521a'
/** With this setting, the broker aborts nothing during a test. */
const RARE_CHECKS = { 'transaction.abort.timed.out.transaction.cleanup.interval.ms': '3600000' }
const exactlyOnce = { processingGuarantee: 'exactly_once_v2', cacheMaxBytes: 0 } as const

test.each(['classic', 'streams'] as const)(
  'a %s group takes over without waiting for the broker to abort',
  (groupProtocol) =>
    Scene.run(
      async (scene) => {
        const options = { ...exactlyOnce, groupProtocol }
        const rareCommits = { commitIntervalMs: 5000, producer: { transactionTimeoutMs: 10_000 } }
        await scene.start('one', concatenation(), { ...options, ...rareCommits })
        await scene.write('in', 'a')
        await scene.expectRecords('out', ['a'])
        await scene.write('in', 'b')
        await scene.until(async () => (await scene.read('app-all-changelog', 'read-uncommitted')).length === 2)
        await scene.write('in', 'c')
        scene.world.node('one').crash()
        expect(await scene.client.admin.transactions.list({ states: ['Ongoing'] })).toHaveLength(1)

        await scene.create('two', concatenation(), options).start()
        await scene.expectRecords('out', ['a', 'ab', 'abc'])
        expect(scene.warnings).toContain(ABORTED)
      },
      1,
      RARE_CHECKS,
    ),
)

test.each([
  { transactionalId: `app-${PROCESS}-1`, transactionTimeoutMs: 10_000, ageMs: 11_000, isAborted: true },
  { transactionalId: `app-${PROCESS}-1`, transactionTimeoutMs: 10_000, ageMs: 0, isAborted: false },
  { transactionalId: `app-${PROCESS}-1`, transactionTimeoutMs: 60_000, ageMs: 11_000, isAborted: false },
  { transactionalId: `app-v2-${PROCESS}-1`, transactionTimeoutMs: 10_000, ageMs: 11_000, isAborted: false },
  { transactionalId: `pay-${PROCESS}-1`, transactionTimeoutMs: 10_000, ageMs: 11_000, isAborted: false },
])('only a timed-out transaction of the application is aborted: %j', ({ ageMs, isAborted, ...options }) =>
  Scene.run(
    async (scene) => {
      const producer = scene.client.producer(options)
      await producer.begin()
      await producer.send('dead', { value: 'open' })
      await scene.world.sleep(ageMs)
      await scene.start('one', concatenation(), exactlyOnce)
      await scene.world.sleep(2000)
      const open = await scene.client.admin.transactions.list({ states: ['Ongoing'] })
      expect(open.map(({ transactionalId }) => transactionalId)).toEqual(isAborted ? [] : [options.transactionalId])
    },
    1,
    RARE_CHECKS,
  ),
)
