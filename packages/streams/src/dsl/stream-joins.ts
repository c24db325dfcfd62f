import type { Serde } from '@ottla/client'
import { StreamsError } from '../errors.ts'
import { GraphNode } from '../graph/graph-node.ts'
import { passingOn } from '../operators/stateless.ts'
import { joiningSelf, joiningStreams, keepingWindow, type ValueJoiner } from '../operators/stream-join.ts'
import { rejectMisspelt } from '../option-names.ts'
import type { StoreBuilder } from '../state/store-builder.ts'
import { UnmatchedRecords } from '../state/unmatched-records.ts'
import { joinWindowStore } from '../state/window-stores.ts'
import type { Topology } from '../topology/topology.ts'
import type { JoinWindows } from '../windows.ts'
import type { Named } from './options.ts'
import { partitionedForJoin, type StreamPart } from './stream-part.ts'

/** Options for a stream-stream join, whose window stores keep the records of both sides. */
export interface StreamJoined<K, L, R> extends Named {
  readonly key?: Serde<K> | undefined
  readonly value?: Serde<L> | undefined
  readonly otherValue?: Serde<R> | undefined
  /** The base name of the join's stores and their changelogs. */
  readonly store?: string | undefined
  /**
   * The exact name of the left window store, for an application that passed store suppliers in Java. `otherStore` names
   * the right one.
   */
  readonly thisStore?: string | undefined
  readonly otherStore?: string | undefined
  readonly isInMemory?: boolean | undefined
  readonly logging?: boolean | Readonly<Record<string, string>> | undefined
}

export type StreamJoinKind = 'inner' | 'left' | 'outer'

export function joinStreams<K, L, R, J>(
  kind: StreamJoinKind,
  left: StreamPart<K, L>,
  right: StreamPart<K, R>,
  join: ValueJoiner<K, L | null, R | null, J>,
  windows: JoinWindows,
  options: StreamJoined<K, L, R>,
): StreamPart<K, J> {
  rejectMisspelt('this join', options, [
    'name',
    'key',
    'value',
    'otherValue',
    'store',
    'thisStore',
    'otherStore',
    'isInMemory',
    'logging',
  ])
  const { graph } = left
  const { name } = options
  const [isLeftOuter, isRightOuter] = [kind !== 'inner', kind === 'outer']
  const key = options.key ?? left.key ?? right.key
  const serdes = { left: options.value ?? left.value, right: options.otherValue ?? right.value }
  const here = partitionedForJoin(left, { key, value: serdes.left }, name && `${name}-left`)
  const there = partitionedForJoin(right, { key, value: serdes.right }, name && `${name}-right`)
  const suffixes = {
    here: isRightOuter ? '-outer-this-join' : '-this-join',
    there: isLeftOuter ? '-outer-other-join' : '-other-join',
  }
  const keepHere = graph.namePart('KSTREAM-WINDOWED-', name, '-this-windowed')
  const keepThere = graph.namePart('KSTREAM-WINDOWED-', name, '-other-windowed')
  const numbered = {
    here: graph.nameStep(isRightOuter ? 'KSTREAM-OUTERTHIS-' : 'KSTREAM-JOINTHIS-'),
    there: graph.nameStep(isLeftOuter ? 'KSTREAM-OUTEROTHER-' : 'KSTREAM-JOINOTHER-'),
  }
  const joinHere = name === undefined ? numbered.here : name + suffixes.here
  const joinThere = name === undefined ? numbered.there : name + suffixes.there
  const merge = graph.namePart('KSTREAM-MERGE-', name, '-merge')
  const { store } = options
  const sharedPrefix = options.thisStore ?? store
  const storeHere = options.thisStore ?? `${store === undefined ? numbered.here : store + suffixes.here}-store`
  const storeThere = options.otherStore ?? `${store === undefined ? numbered.there : store + suffixes.there}-store`
  if (storeHere === storeThere) throw new StreamsError('topology', `both sides of a join name the store ${storeHere}`)
  const shared =
    sharedPrefix === undefined
      ? `${numbered.here.replace(/-(OUTER|JOIN)THIS-/, '-OUTERSHARED-')}-store`
      : `${sharedPrefix}-${isRightOuter ? 'outer' : 'left'}-shared-join-store`
  const unmatched = isLeftOuter && !windows.isEager ? shared : undefined
  const side = { windows, unmatched, join: join as ValueJoiner<K, unknown, unknown, unknown> }

  /** The store builders by name. Each is created once, by whichever node is added to the topology first. */
  const builders = new Map<string, StoreBuilder>()
  const storeNamed = (topology: Topology, wanted: string): StoreBuilder => {
    const known = builders.get(wanted)
    if (known !== undefined) return known
    const serdeFor = (part: 'key' | 'value', serde: Serde<never> | undefined) =>
      topology.serdeFor(`the store ${wanted}`, part, serde) as Serde<unknown>
    const { isInMemory = topology.storeDefaults.isInMemory ?? false, logging = true } = options
    const valueSerde = (isHere: boolean) => serdeFor('value', (isHere ? serdes.left : serdes.right) as Serde<never>)
    const keySerde = serdeFor('key', key as Serde<never> | undefined)
    const builder: StoreBuilder =
      wanted === shared
        ? UnmatchedRecords.builder(wanted, {
            key: keySerde,
            left: valueSerde(true),
            right: isRightOuter ? valueSerde(false) : undefined,
            isInMemory,
            isLogged: logging !== false,
          })
        : joinWindowStore(wanted, {
            key: keySerde,
            value: valueSerde(wanted === storeHere),
            isInMemory,
            logging,
            size: windows.sizeMs,
            retention: windows.sizeMs + windows.graceMs,
          })
    builders.set(wanted, builder)
    return builder
  }

  const kept = (part: StreamPart<K, never>, step: string, own: string) =>
    graph.add(
      [part.node],
      new GraphNode(step, (topology, parents) =>
        topology.addProcessor(step, () => keepingWindow(own), { parents, stores: [storeNamed(topology, own)] }),
      ),
    )
  const keptHere = kept(here as StreamPart<K, never>, keepHere, storeHere)
  const keptThere = kept(there as StreamPart<K, never>, keepThere, storeThere)
  const node = new GraphNode(
    merge,
    (topology, parents) => {
      if (parents.length === 1) {
        topology.addProcessor(merge, () => joiningSelf(storeHere, windows, side.join), { parents, stores: [storeHere] })
        return
      }
      const storesOf = (other: string) =>
        [other, ...(unmatched === undefined ? [] : [unmatched])].map((wanted) => storeNamed(topology, wanted))
      const hereSide = { ...side, isLeft: true, isOuter: isLeftOuter, otherStore: storeThere }
      const thereSide = { ...side, isLeft: false, isOuter: isRightOuter, otherStore: storeHere }
      topology.addProcessor(joinHere, () => joiningStreams(hereSide), {
        parents: [keepHere],
        stores: storesOf(storeThere),
      })
      topology.addProcessor(joinThere, () => joiningStreams(thereSide), {
        parents: [keepThere],
        stores: storesOf(storeHere),
      })
      topology.addProcessor(merge, passingOn, { parents: [joinHere, joinThere] })
    },
    { acceptsNullKeys: isLeftOuter, joinsStreams: true },
  )
  graph.add([keptHere, keptThere], node)
  graph.copartition(here.sources, there.sources)
  const sources = new Set([...here.sources, ...there.sources])
  return { graph, node, key, value: undefined, isRekeyed: false, sources }
}
