import { BadRecordError, json, topic } from '@ottla/client'
import { describe, expect, it } from 'vitest'
import { type KStream, logAndContinue, QueryableStoreTypes, StreamsBuilder, type Topology } from '../index.ts'
import { Scene, text } from '../testing/scene.ts'
import { TopologyTestDriver } from '../testing/topology-test-driver.ts'

type Stream = KStream<string, string>

const SAFE = {
  defaults: 'safe-v2',
  deadLetterTopic: 'dead',
  processingExceptionHandler: logAndContinue,
  deserializationExceptionHandler: logAndContinue,
} as const
const ROLLBACK = 'rolling the active tasks back to their last commit'
const refused = () => Object.assign(new Error('connect ECONNREFUSED'), { code: 'ECONNREFUSED' })
const upper = async (value: string) => value.toUpperCase()
const ids = (count: number) => Array.from({ length: count }, (_, index) => String(index))

function build(steps: (input: Stream, builder: StreamsBuilder) => unknown): Topology {
  const builder = new StreamsBuilder({ defaults: text })
  steps(builder.stream(topic('in', text)), builder)
  return builder.build()
}

/** Writes records whose key is their value, unless `keyOf` says otherwise. */
function write(scene: Scene, values: readonly string[], keyOf = (value: string) => value, partition = 0) {
  return scene.client.produce(
    'in',
    values.map((value) => ({ key: keyOf(value), value, partition })),
  )
}

describe('the topology of a call', () => {
  const call = (input: Stream, name = 'call') => input.call(upper, { name })

  it.each<[string, (input: Stream, builder: StreamsBuilder) => unknown, string[]]>([
    ['a source', (input) => call(input), []],
    [
      'steps without state',
      (input) =>
        call(
          input
            .filter(Boolean)
            .flatMapValues(Array.of<string>)
            .selectKey(String),
        ),
      [],
    ],
    ['a branch', (input) => call(input.split().defaultBranch({ name: 'rest' }).rest), []],
    ['a repartition', (input) => call(input.repartition({ name: 'r' })), ['r-repartition']],
    ['a store', (input) => call(input.deduplicate(String, { within: 1, store: 's' })), ['call-repartition']],
    ['a join', (input, builder) => call(input.join(builder.table('table'), String)), ['call-repartition']],
    ['another call', (input) => call(call(input, 'first')), ['call-repartition']],
  ])('has an internal topic in front only if it must, after %s', (_, steps, topics) => {
    expect([...build(steps).internalTopics.keys()]).toEqual(topics)
  })

  it.each([
    [{}, 'a call needs the option name'],
    [{ name: 'c', concurrency: 0 }, 'c: concurrency must be a positive integer, not 0'],
    [{ name: 'c', timeout: '5 s' }, 'not a valid duration'],
    [{ name: 'c', concurency: 2 }, 'concurrency'],
  ])('rejects the options %o', (options, message) => {
    expect(() => build((input) => input.call(upper, options as never))).toThrow(message)
  })

  it('runs in the test driver, with the other branches in their order', async () => {
    const topology = build((input) => {
      const letters = input.flatMapValues((value) => [...value])
      letters.to('out')
      call(
        call(letters).peek(() => {}),
        'again',
      ).to('table')
      call(letters, 'sibling').to('out')
    })
    const driver = new TopologyTestDriver(topology)
    await driver.createInputTopic(topic('in', text)).pipeInput('k', 'ab')
    const read = (name: string) => driver.createOutputTopic(topic(name, text)).readValuesToList().join('')
    expect(['out', 'table'].map(read)).toEqual(['aAbB', 'AB'])
  })
})

it('overlaps calls up to the concurrency, never those of one key, and keeps the order of the partition', () =>
  Scene.run(async (scene) => {
    const running = new Set<string>()
    let [mostCount, overlapCount] = [0, 0]
    const slow = async (value: string, key: { id: string }) => {
      if (running.has(key.id)) overlapCount++
      mostCount = Math.max(mostCount, running.add(key.id).size)
      await scene.world.sleep((Number(value) * 7) % 50)
      running.delete(key.id)
      return value
    }
    const topology = build((input) =>
      input
        .selectKey((id) => ({ id }), { key: json<{ id: string }>() })
        .call(slow, { name: 'slow', concurrency: 8 })
        .to('out'),
    )
    await write(scene, ids(600), (value) => String(Number(value) % 13))
    await scene.start('one', topology, SAFE)
    await scene.expectRecords('out', ids(600))
    expect([mostCount, overlapCount]).toEqual([8, 0])
  }))

it('keeps its batches full during a backlog', () =>
  Scene.run(async (scene) => {
    const sizes = new Set<number>()
    const topology = build((input) =>
      input
        .callInBatches(
          (records) => {
            sizes.add(records.length)
            return records.map(({ value }) => value)
          },
          { name: 'batch', batchSize: 10, concurrency: 2 },
        )
        .to('out'),
    )
    await write(scene, ids(1000))
    await scene.start('one', topology, SAFE)
    await scene.expectRecords('out', ids(1000))
    expect([...sizes]).toEqual([10])
  }))

it('fails if a batch has too few results, and sets nothing aside', () =>
  Scene.run(async (scene) => {
    await write(scene, ids(3))
    const app = scene.create(
      'one',
      build((input) => input.callInBatches(() => [1], { name: 'c', batchSize: 5 })),
      SAFE,
    )
    await app.start()
    await expect(app.waitUntil('stopped')).rejects.toThrow('the call c returned 1 results for 3 records')
    expect(await scene.read('dead')).toEqual([])
  }))

it('commits other work and answers queries during an outage, without a rollback', () =>
  Scene.run(async (scene) => {
    let isAway = true
    const lookUp = async (value: string) => {
      if (isAway && value === '1') throw refused()
      return value
    }
    const topology = build((input, builder) => {
      input
        .call(lookUp, { name: 'look-up' })
        .peek(() => {})
        .to('out')
      input.groupByKey().count({ store: 'counts' })
      builder.stream('table').to('dead')
    })
    const app = await scene.start('one', topology, SAFE)
    await write(scene, ids(3))
    await scene.world.sleep(30_000)
    await scene.write('table', 'other')
    await scene.expectRecords('dead', ['other'])
    expect(await scene.read('out', 'read-uncommitted')).toEqual(['0'])
    expect([...app.store('counts', QueryableStoreTypes.keyValueStore()).all()]).toEqual([['0', 1]])
    expect(app.health()).toMatchObject({ reason: 'outage', message: expect.stringContaining('in-0 at offset 1') })
    isAway = false
    await scene.expectRecords('out', ids(3))
    expect(scene.warnings).not.toContain(ROLLBACK)
  }))

it('writes the dead letters of records that were read ahead only in their turn, and so once through a crash', () =>
  Scene.run(async (scene) => {
    let isHanging = true
    const hang = async (value: number) => {
      if (isHanging && value === 1) await new Promise(() => {})
      if (value === 4) throw new BadRecordError('four')
      return String(value)
    }
    const topology = build((_, builder) => {
      const numbers = builder.stream('table', { value: json<number>() })
      numbers.to('in')
      const checked = numbers.peek((value) => {
        if (value === 3) throw new Error('three')
      })
      checked.call(hang, { name: 'hang' }).to('out')
    })
    const values = ['0', '1', 'two', '3', '4', '5']
    await scene.client.produce(
      'table',
      values.map((value) => ({ key: value, value })),
    )
    await scene.start('one', topology, SAFE)
    await scene.world.sleep(5000)
    expect([await scene.read('out'), await scene.read('dead')]).toEqual([['0'], []])
    isHanging = false
    await scene.start('one', topology, SAFE)
    await scene.expectRecords('out', ['0', '1', '5'])
    expect([await scene.read('dead'), await scene.read('in')]).toEqual([
      ['two', '3', '4'],
      ['0', '1', '5'],
    ])
    expect(scene.warnings).not.toContain(ROLLBACK)
  }))

it('waits for the outage of an asynchronous step on either side of a call, without repeating the call', () =>
  Scene.run(async (scene) => {
    const startMs = scene.world.nowMs
    const called: string[] = []
    const awayUntil = (ms: number) => async () => {
      await scene.world.sleep(100)
      if (scene.world.nowMs < startMs + ms) throw refused()
    }
    const topology = build((input) =>
      input
        .peek(awayUntil(10_000))
        .call((value) => void called.push(value), { name: 'note' })
        .peek(awayUntil(20_000))
        .mapValues((_, key) => key)
        .to('out'),
    )
    await write(scene, ids(120))
    await scene.start('one', topology, SAFE)
    await scene.expectRecords('out', ids(120))
    expect([called, await scene.read('dead')]).toEqual([ids(120), []])
    expect(scene.warnings).not.toContain(ROLLBACK)
  }))

it('finds comparisons for a record that always times out beyond the records that it reads ahead', () =>
  Scene.run(async (scene) => {
    const hang = (value: string) => (value === '0' ? new Promise<string>(() => {}) : value)
    const later = async (value: string) => {
      await scene.world.sleep(1)
      return hang(value)
    }
    await write(scene, ids(1000))
    await scene.start(
      'one',
      build((input) => input.call(later, { name: 'c', timeout: '1s' }).to('out')),
      SAFE,
    )
    await scene.expectRecords('out', ids(1000).slice(1))
    expect(await scene.read('dead')).toEqual(['0'])
  }))

describe('an unknown error in a burst that quiet input follows', () => {
  async function startBurst(scene: Scene, failureCount: number, onFailure = {}) {
    let left = failureCount
    const predict = async (value: string) => {
      await scene.world.sleep(20)
      if (value === '10' && left-- > 0) throw new Error('HTTP 500')
      return value
    }
    const topology = build((input) => input.call(predict, { name: 'predict' }).to('out'))
    const app = scene.create('one', topology, SAFE)
    void app.run({ onFailure, closeOn: [] })
    await scene.until(() => app.state === 'running')
    await write(scene, ids(30))
    await scene.world.sleep(20_000)
    return app
  }

  it.each([1, 5])('is retried without further input, if the call fails %i times', (failureCount) =>
    Scene.run(async (scene) => {
      await startBurst(scene, failureCount)
      expect([await scene.read('out'), await scene.read('dead')]).toEqual([ids(30), []])
    }),
  )

  it('is set aside after its attempts without needsEvidence', () =>
    Scene.run(async (scene) => {
      await startBurst(scene, Number.POSITIVE_INFINITY, { needsEvidence: false, attempts: 5 })
      expect([(await scene.read('out')).length, await scene.read('dead')]).toEqual([29, ['10']])
    }))

  it('holds its partition for ten minutes, if the call always fails', () =>
    Scene.run(async (scene) => {
      const app = await startBurst(scene, Number.POSITIVE_INFINITY)
      await scene.world.sleep(540_000)
      expect([await scene.read('out'), app.health().reason]).toEqual([ids(10), 'held'])
      await scene.world.sleep(60_000)
      expect([(await scene.read('out')).length, await scene.read('dead')]).toEqual([29, ['10']])
    }))
})

it('takes comparisons from other partitions', () =>
  Scene.run(async (scene) => {
    const check = async (value: string) => {
      await scene.world.sleep(1)
      if (value === 'bad') throw new Error('HTTP 500')
    }
    const app = await scene.start(
      'one',
      build((input) => input.call(check, { name: 'c' })),
      SAFE,
    )
    await write(scene, ['bad'])
    for (const id of ids(20)) await Promise.all([write(scene, [id], String, 1), scene.world.sleep(500)])
    expect(app.health().deadLetters?.count).toBe(1)
  }, 2))

it('answers queries while it waits for a call at its close', { tags: 'slow' }, () =>
  Scene.run(async (scene) => {
    const slow = async (value: string) => {
      if (value === 'slow') await scene.world.sleep(25_000)
      return value
    }
    const topology = build((input) => input.call(slow, { name: 'call' }).toTable({ store: 'last' }))
    const app = await scene.start('one', topology, SAFE)
    await write(scene, ['fast', 'slow'])
    await scene.world.sleep(2000)
    const closing = app.close()
    await scene.world.sleep(10_000)
    const get = (partition?: number) =>
      app.store('last', QueryableStoreTypes.keyValueStore(), { partition }).get('fast')
    expect(get(0)).toBe('fast')
    // Another thread may have closed its tasks, and their keys must not seem to be missing.
    expect(get).toThrow(expect.objectContaining({ isRetriable: true }))
    await closing
    expect(() => get(0)).toThrow('the state of the application is stopped')
  }),
)

it('names the options for the serdes of its internal topic', () => {
  const buildWith = (serdes: object) => () => {
    const builder = new StreamsBuilder()
    const called = builder.stream(topic('other', text)).call(upper, { name: 'one' })
    called.merge(builder.stream(topic('in', text))).call(upper, { name: 'two', ...serdes })
    return builder.build()
  }
  expect(buildWith({})).toThrow(/its keys: .*the call two .*options key and input/)
  expect(buildWith({ key: text.key })).toThrow(/its values: .*the call two .*options key and input/)
  expect(buildWith({ key: text.key, input: text.value })).not.toThrow()
})
