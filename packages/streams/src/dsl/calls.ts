import type { Serde } from '@ottla/client'
import { type Duration, toMs } from '../duration.ts'
import { StreamsError } from '../errors.ts'
import type { GraphNode } from '../graph/graph-node.ts'
import { newRepartition } from '../graph/repartition.ts'
import { CallOperator, type CallSpec } from '../operators/call.ts'
import { rejectUnknown } from '../option-names.ts'
import { checkName } from '../topology/names.ts'
import { processorNode, type StreamPart } from './stream-part.ts'

/** Options of `KStream.call`. */
export interface Called<K, V, R> {
  /** The name of the step, and of the internal topic in front of it if it needs one. */
  readonly name: string
  /** The most calls of this step that a stream thread has in flight, for all its partitions. Default: 16. */
  readonly concurrency?: number | undefined
  /** How long a call may take before it is aborted, and counts as failed. By default there is no limit. */
  readonly timeout?: Duration | undefined
  /** The serde of the results, for later stores and topics. */
  readonly value?: Serde<R> | undefined
  /** The serdes of the internal topic, if the stream does not have them. */
  readonly key?: Serde<K> | undefined
  /** The serde of the values in the internal topic, if the stream does not have one. */
  readonly input?: Serde<V> | undefined
}

/** Options of `KStream.callInBatches`. */
export interface CalledInBatches<K, V, R> extends Called<K, V, R> {
  /** The most records in one call. */
  readonly batchSize: number
}

export function addCall<K, V, R>(
  stream: StreamPart<K, V>,
  run: CallSpec['run'],
  options: Called<K, V, R> & { readonly batchSize?: number },
  isBatched: boolean,
): StreamPart<K, R> {
  if (typeof options?.name !== 'string') throw new StreamsError('topology', 'a call needs the option name')
  const name = checkName(options.name)
  rejectUnknown(name, options, [
    'name',
    'concurrency',
    'timeout',
    'value',
    'key',
    'input',
    ...(isBatched ? ['batchSize'] : []),
  ])
  const { concurrency = 16, timeout, key = stream.key, input = stream.value } = options
  const batchSize = isBatched ? options.batchSize! : 1
  const timeoutMs = timeout === undefined ? undefined : toMs(timeout, `${name}: its timeout`)
  for (const [option, count] of Object.entries({ concurrency, batchSize, timeout: timeoutMs ?? 1 })) {
    if (!(Number.isInteger(count) && count > 0))
      throw new RangeError(`${name}: ${option} must be a positive integer, not ${count}`)
  }
  if (timeoutMs! >= 2 ** 31) throw new RangeError(`${name}: its timeout must be less than 24 days`)
  const { graph } = stream
  let from = { ...stream, key }
  if (!canRunAhead(stream.node)) {
    const serdes = { key: key as Serde<unknown> | undefined, value: input as Serde<unknown> | undefined }
    const serdeAdvice = `the call ${name} reads from an internal topic, so give it the options key and input`
    const node = graph.add(
      [stream.node],
      newRepartition(graph, name, { ...serdes, serdeAdvice, canMerge: false, keepsNullKeys: true }),
    )
    from = { ...from, node, isRekeyed: false, sources: new Set([node.name]) }
  }
  const make = () => new CallOperator({ run, concurrency, batchSize, timeoutMs })
  return {
    ...from,
    node: graph.add([from.node], processorNode(name, make, { changesValue: true })),
    value: options.value,
  }
}

/** Returns whether records reach a node from their topics without touching any state. */
function canRunAhead({ traits, parents }: GraphNode): boolean {
  if (traits.source !== undefined) return !traits.source.isTable
  return traits.repartition !== undefined || (traits.isStateless === true && parents.every(canRunAhead))
}
