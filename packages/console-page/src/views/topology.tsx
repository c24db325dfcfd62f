import type { ResultOf } from '@ottla/console/api'
import { topicHref } from '../address.ts'
import { atLeast, rate } from '../parts/figures.ts'
import { SCROLLABLE } from '../parts/layout.tsx'

type Subtopologies = ResultOf<'group'>['topology']
type Processors = ResultOf<'group'>['processors']
type Node = NonNullable<Processors>['subtopologies'][number]['nodes'][number]

interface Box {
  readonly title: string
  readonly note: string
  readonly look: string
  readonly topic?: string
  column: number
}

const [WIDTH, HEIGHT, ACROSS, DOWN] = [210, 48, 245, 64]
/** Labels have a monospace font, so this many characters fit into a box. */
const LABEL_MAX = 28
const NODES_MAX = 500

/**
 * Lays out a Streams topology as a graph. Topics and subtopologies are boxes, and each box is to the right of all the
 * boxes that it reads from.
 */
function graphOf(subtopologies: Subtopologies): { boxes: Box[]; edges: [Box, Box][] } {
  const boxes = new Map<string, Box>()
  const edges: [Box, Box][] = []
  const topicBox = (
    { topic, rate: written, lag, isLagPartial }: Subtopologies[number]['sources'][number],
    kind: string,
  ) => {
    const note = [kind, rate(written), (lag > 0 || isLagPartial) && `lag ${atLeast(lag, isLagPartial)}`]
      .filter(Boolean)
      .join(' · ')
    if (!boxes.has(topic)) boxes.set(topic, { title: topic, topic, note, look: lag > 0 ? 'lagging' : '', column: 0 })
    return boxes.get(topic)!
  }
  for (const { id, sources, sinks, stores } of subtopologies) {
    const read = sources.reduce<number | undefined>(
      (sum, one) => (one.rate === undefined ? sum : (sum ?? 0) + one.rate),
      undefined,
    )
    const box: Box = { title: `Subtopology ${id}`, note: `${rate(read)} in`, look: 'step', column: 0 }
    boxes.set(`/${id}`, box)
    for (const source of sources) edges.push([topicBox(source, ''), box])
    for (const sink of sinks) edges.push([box, topicBox(sink, '')])
    for (const store of stores.filter(({ topic }) => !sources.some((one) => one.topic === topic))) {
      edges.push([box, topicBox(store, 'changelog')])
    }
  }
  // Each pass moves boxes to the right of their inputs. There is one pass per subtopology, so the loop ends even if the
  // graph has a cycle.
  for (const _ of subtopologies) for (const [from, to] of edges) to.column = Math.max(to.column, from.column + 1)
  return { boxes: [...boxes.values()], edges }
}

/** Lays out the sources, processors and sinks of one subtopology. */
function processorGraphOf(nodes: readonly Node[]): ReturnType<typeof graphOf> {
  const boxes = new Map<string, Box>()
  for (const { name, nodeType, sourceTopics, sinkTopic, stores } of nodes) {
    const notes = [
      `from ${sourceTopics.join(', ')}`,
      stores.map((store) => `store ${store}`).join(', '),
      `to ${sinkTopic ?? 'a computed topic'}`,
    ]
    boxes.set(name, { title: name, note: notes[nodeType - 1] ?? '', look: nodeType === 2 ? 'step' : '', column: 0 })
  }
  const edges = nodes.flatMap(({ name, successors }) =>
    successors.filter((next) => boxes.has(next)).map((next): [Box, Box] => [boxes.get(name)!, boxes.get(next)!]),
  )
  for (const _ of nodes)
    for (const [from, to] of edges) to.column = Math.min(nodes.length, Math.max(to.column, from.column + 1))
  return { boxes: [...boxes.values()], edges }
}

export function Topology({ of, processors }: { of: Subtopologies; processors: Processors }) {
  const { subtopologies = [], globalStores = [] } = processors ?? {}
  const parts = [
    ...subtopologies.map(({ subtopologyId, nodes }) => ({ name: `Subtopology ${subtopologyId}`, nodes })),
    ...globalStores.map(({ source, processor }) => ({
      name: `Global store ${processor.stores}`,
      nodes: [source, processor],
    })),
  ]
  return (
    <>
      <Graph name="Topology" {...graphOf(of)} />
      {processors === undefined && <p>The broker has no description of this application's processors.</p>}
      {parts.map(({ name, nodes }) => (
        <section key={name}>
          <h2>{name}</h2>
          {nodes.length > NODES_MAX && (
            <p>
              The first {NODES_MAX} of {nodes.length} nodes.
            </p>
          )}
          <Graph name={name} {...processorGraphOf(nodes.slice(0, NODES_MAX))} />
        </section>
      ))}
    </>
  )
}

function Graph({ name, boxes, edges }: { name: string } & ReturnType<typeof graphOf>) {
  const x = (box: Box) => 1 + box.column * ACROSS
  const y = (box: Box) => 1 + boxes.filter(({ column }) => column === box.column).indexOf(box) * DOWN
  const [width, height] = [
    boxes.map(x).reduce((a, b) => Math.max(a, b), 0) + WIDTH + 1,
    boxes.map(y).reduce((a, b) => Math.max(a, b), 0) + HEIGHT + 1,
  ]
  const curve = ([from, to]: [Box, Box]) => {
    const [x1, y1, x2, y2] = [x(from) + WIDTH, y(from) + HEIGHT / 2, x(to), y(to) + HEIGHT / 2]
    return `M${x1} ${y1}C${x1 + 25} ${y1} ${x2 - 25} ${y2} ${x2} ${y2}m-5-4l5 4-5 4`
  }
  return (
    <div class="topology" {...SCROLLABLE}>
      <svg viewBox={`0 0 ${width} ${height}`} style={{ minWidth: `${width * 0.8}px`, maxWidth: `${width}px` }}>
        <title>{name}</title>
        <path d={edges.map(curve).join('')} />
        {boxes.map((box) => {
          const { title, note, topic, look } = box
          // A long name is shortened at its start, because the names of internal topics differ at their ends.
          const text = title.length > LABEL_MAX ? `…${title.slice(1 - LABEL_MAX)}` : title
          return (
            <g key={title} class={look} transform={`translate(${x(box)} ${y(box)})`}>
              <title>{title}</title>
              <rect width={WIDTH} height={HEIGHT} rx={look === 'step' ? 24 : 6} />
              <text x={WIDTH / 2} y={20}>
                {topic === undefined ? text : <a href={topicHref(topic)}>{text}</a>}
              </text>
              <text x={WIDTH / 2} y={37} class="note">
                <title>{note}</title>
                {note.length > LABEL_MAX ? `${note.slice(0, 8)}…${note.slice(9 - LABEL_MAX)}` : note}
              </text>
            </g>
          )
        })}
      </svg>
    </div>
  )
}
