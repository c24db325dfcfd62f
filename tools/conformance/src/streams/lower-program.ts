import type { Serde } from '@ottla/client'
import { Topology } from '@ottla/streams'
import { mappers, named, text } from './functions.ts'
import { processorOf } from './processors.ts'
import { NotPlayed, type RecordedProgram, type Step } from './recorded.ts'
import { serdeNamed } from './serdes.ts'
import { storeBuilderOf } from './stores.ts'

/** Whether the program uses the Processor API. */
export function isLowerProgram({ program }: RecordedProgram): boolean {
  return program.some(({ op }) => op === 'addSource')
}

export function buildLowerProgram({ program }: RecordedProgram): Topology {
  const topology = new Topology({
    key: serdeNamed('string') as Serde<never>,
    value: serdeNamed('string') as Serde<never>,
  })
  for (const step of program) {
    const play = steps[step.op]
    if (play === undefined) throw new NotPlayed(step.op)
    play(topology, step)
  }
  return topology
}

const steps: Readonly<Record<string, (topology: Topology, step: Step) => unknown>> = {
  addSource: (topology, { name, topics, pattern, key, value, reset }) =>
    topology.addSource(String(name), {
      topics: pattern === undefined ? (topics as string[]) : new RegExp(String(pattern)),
      key: serdeNamed(key),
      value: serdeNamed(value),
      reset: reset as 'latest',
    }),
  addProcessor: (topology, step) =>
    topology.addProcessor(String(step.name), processorOf(step), { parents: step.parents as string[] }),
  addSink: (topology, { name, topic, topicBy, parents, key, value }) => {
    const choose = (k: unknown, v: unknown) => `out-${text(named(mappers, topicBy)(k, v))}`
    const target = topicBy === undefined ? String(topic) : Object.defineProperty(choose, 'name', { value: 'TopicBy' })
    topology.addSink(String(name), target, {
      parents: parents as string[],
      key: serdeNamed(key),
      value: serdeNamed(value),
    })
  },
  addStateStore: (topology, { store, processors = [] }) =>
    topology.addStateStore(storeBuilderOf(store as Record<string, unknown>), ...(processors as string[])),
  connectProcessorAndStateStores: (topology, { processor, stores }) =>
    topology.connectProcessorAndStateStores(String(processor), ...(stores as string[])),
  addGlobalStore: (topology, step) => addFilledStore(topology, step, 'addGlobalStore'),
  addReadOnlyStateStore: (topology, step) => addFilledStore(topology, step, 'addReadOnlyStateStore'),
}

function addFilledStore(topology: Topology, step: Step, method: 'addGlobalStore' | 'addReadOnlyStateStore'): void {
  const make = processorOf(step) as Parameters<Topology['addGlobalStore']>[1]
  topology[method](storeBuilderOf(step.store as Record<string, unknown>), make, {
    topics: String(step.topic),
    source: String(step.source),
    processor: String(step.name),
  })
}
