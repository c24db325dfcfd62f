import { createHealth, WORKING } from '@ottla/client/internal/user-code'
import { type CallContext, type ConnectRecord, defineSink, defineTransform, type Properties } from '@ottla/connect'
import { type AnyPlugin, type RunningWorker, startWorker } from '@ottla/connect/worker'
import type { Stage } from '../client/stage.ts'
import { type ContractCaller, type Instance, sumOffsets, type UserCode } from './callers.ts'

/** Connect's status has the cause in words, without the client's codes. */
function readHealth({ herder }: RunningWorker): ReturnType<Instance['health']> {
  const status = herder.status('g')
  const health = status && herder.withHealth(status).tasks[0]?.health
  if (health === undefined) return createHealth('starting', 'it is starting')
  if (health.state === 'stopped') return { ...createHealth('dead-letter-limit', health.reason), remedy: health.remedy }
  if (health.state === 'waiting')
    return createHealth(
      /has not returned/.test(health.reason) ? 'slow-handler' : 'outage',
      health.reason,
      health.sinceMs ?? undefined,
    )
  const { deadLetters } = health
  return deadLetters === undefined ? WORKING : { ...WORKING, deadLetters, message: deadLetters.lastError }
}

function formatMetrics(worker: RunningWorker): string {
  const samples = worker.metrics().snapshot()
  return samples
    .map(
      ({ name, labels, value }) =>
        `${name}{${Object.entries(labels).map(([key, text]) => `${key}="${text}"`)}} ${value}`,
    )
    .join('\n')
    .replaceAll('name="g/0"', 'name="g"')
}

function startConnector(stage: Stage, code: UserCode, plugins: AnyPlugin[], settings: Properties): Instance {
  const platform = stage.world.node(`worker ${stage.world.nowMs}`).platform
  const properties = {
    'bootstrap.servers': 'broker:9092',
    'key.converter': 'StringConverter',
    'value.converter': 'StringConverter',
    'offset.flush.interval.ms': '1000',
    'task.shutdown.graceful.timeout.ms': String(code.closeTimeoutMs ?? 5_000),
    defaults: 'safe-v2',
  }
  let started: RunningWorker | undefined
  const start = async () => {
    const worker = await startWorker({ plugins, platform, rest: false, properties })
    await worker.herder.putConnector('g', {
      'connector.class': 'Sink',
      defaults: 'safe-v2',
      topics: 'b',
      'consumer.override.group.id': 'g',
      'errors.deadletterqueue.topic.name': code.onFailure.deadLetterTopic,
      ...(code.timeoutMs && { 'task.call.timeout.ms': String(code.timeoutMs) }),
      ...settings,
    })
    started = worker
  }
  const running = start()
  return {
    running,
    client: {
      clock: platform.clock,
      close: () => running.then(() => started!.stop()),
      prometheusMetrics: () => formatMetrics(started!),
    },
    health: () => (started === undefined ? createHealth('starting', 'it is starting') : readHealth(started)),
  }
}

const common = {
  keepsKeyOrder: true,
  countCommitted: sumOffsets,
  awaitsUnknownErrors: true,
  errorHeader: '__connect.errors.exception.message',
}

export const connectCallers: readonly ContractCaller[] = [
  {
    ...common,
    name: 'a sink of Connect',
    hasBatches: true,
    start(stage, code) {
      const put = async (records: readonly ConnectRecord[], { signal }: CallContext) => {
        if (records.length > 0)
          await code.handle(
            records.map(({ value }) => Number(value)),
            signal,
          )
      }
      return startConnector(stage, code, [defineSink({ name: 'Sink', settings: {}, start: () => ({ put }) })], {})
    },
  },
  {
    ...common,
    name: 'a transform of Connect',
    hasBatches: false,
    repeatsAfterStop: true,
    start(stage, code) {
      const transform = ({ value }: ConnectRecord, { signal }: CallContext) =>
        code.handle([Number(value)], signal).then(() => ({}))
      const plugins = [
        defineSink({ name: 'Sink', settings: {}, start: () => ({ put: () => {} }) }),
        defineTransform({ name: 'Lookup', settings: {}, start: () => ({ transform }) }),
      ]
      return startConnector(stage, code, plugins, { transforms: 'lookup', 'transforms.lookup.type': 'Lookup' })
    },
  },
]
