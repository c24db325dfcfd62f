import { type Client, succeeded, type TopologyDescription } from '@ottla/client'
import { print } from '../output/print-text.ts'
import { printable } from '../output/printable.ts'

type Node = TopologyDescription['subtopologies'][number]['nodes'][number]

const MISSING = {
  none: 'No topology description is stored',
  error: 'The broker cannot read the topology description',
  unsupported: 'The broker is older than Kafka 4.4, and has no topology description',
}

/** Prints the processors of a streams group as `kafka-streams-groups --describe --topology` does. */
export async function printTopology(client: Client, groupId: string): Promise<void> {
  const { topology = 'none' } = succeeded(
    await client.admin.groups.describeStreams([groupId], { includeTopology: true }),
  )[0]!
  if (typeof topology === 'string') {
    process.exitCode = 1
    return print('', `Error: ${MISSING[topology]} for streams group '${groupId}'.`)
  }
  const { subtopologies, globalStores } = topology
  const lines = [
    ...subtopologies.flatMap(({ subtopologyId, nodes }) => [
      `   Sub-topology: ${subtopologyId}`,
      ...nodeLines(nodes),
      '',
    ]),
    ...globalStores.flatMap(({ source, processor }, index) => [
      `   Sub-topology: ${subtopologies.length + index} for global store (will not generate tasks)`,
      ...nodeLines([source, processor]),
      '',
    ]),
  ]
  print('Topologies:', lines.map(printable).join('\n'), '')
}

function nodeLines(nodes: readonly Node[]): string[] {
  const parents = new Map(nodes.map(({ name }) => [name, [] as string[]]))
  for (const { name, successors } of nodes) for (const successor of successors) parents.get(successor)?.push(name)
  const listed = (names: readonly string[]) => names.toSorted().join(', ')
  return nodes.flatMap(({ name, nodeType, sourceTopics, sinkTopic, stores, successors }) => {
    const after = `      --> ${listed(successors) || 'none'}`
    const before = `      <-- ${listed(parents.get(name)!) || 'none'}`
    if (nodeType === 1) return [`    Source: ${name} (topics: [${listed(sourceTopics)}])`, after]
    if (nodeType === 2) return [`    Processor: ${name} (stores: [${listed(stores)}])`, after, before]
    return [`    Sink: ${name} (topic: ${sinkTopic})`, before]
  })
}
