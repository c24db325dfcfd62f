import { asExtension, DecodeError, errorCodes, extensionIn, type MessageInput } from '@ottla/protocol'
import {
  streamsGroupTopologyDescriptionUpdateRequest as codec,
  type StreamsGroupTopologyDescriptionUpdateRequest,
  type StreamsGroupTopologyDescriptionUpdateResponse,
} from '@ottla/protocol/messages'
import type { Outcome } from '../../shard.ts'
import { rejectIf } from '../reject-if.ts'
import { topologyRecord } from './streams-records.ts'
import type { Topology } from './topology.ts'

export type DescriptionUpdate = StreamsGroupTopologyDescriptionUpdateRequest
export type DescriptionOutcome = Outcome<MessageInput<StreamsGroupTopologyDescriptionUpdateResponse>>

const [NONE, UNREADABLE, PRESENT] = [1, 2, 3]
const [SOURCE, SINK] = [1, 3]

/**
 * Stores a description as a tagged field of the group's topology record. Kafka skips the field, and whichever kind of
 * node replaces or deletes the topology also removes its description.
 */
export function storeDescription(topology: Topology | undefined, request: DescriptionUpdate): DescriptionOutcome {
  const { groupId, topologyEpoch, topologyDescription } = request
  const { subtopologies, globalStores } = topologyDescription
  rejectIf(topologyEpoch !== topology?.epoch, `The group's topology epoch is ${topology?.epoch}, not ${topologyEpoch}.`)
  const nodes = [
    ...subtopologies.flatMap(({ nodes }) => nodes),
    ...globalStores.flatMap(({ source, processor }) => [source, processor]),
  ]
  const unknown = nodes.find(({ nodeType }) => nodeType < SOURCE || nodeType > SINK)
  rejectIf(unknown !== undefined, `Unknown topology node type: ${unknown?.nodeType}`)
  const unknownTags = asExtension(codec, { topologyDescription })
  const isStored = topology!.unknownTags?.some(({ bytes }) => Buffer.compare(bytes, unknownTags[0]!.bytes) === 0)
  const errorCode = errorCodes.STREAMS_TOPOLOGY_DESCRIPTION_UPDATE_FAILED
  const errorMessage = 'The description exceeds max.message.bytes of __consumer_offsets.'
  return {
    records: isStored ? [] : [topologyRecord(groupId, { ...topology!, unknownTags })],
    response: {},
    insteadIfTooLarge: () => ({ records: [], response: { errorCode, errorMessage } }),
  }
}

export function hasDescription(topology: Topology): boolean {
  return topology.unknownTags !== undefined
}

/** Returns the stored description and its status, as StreamsGroupDescribe reports them. */
export function readDescription(topology: Topology | undefined) {
  try {
    const topologyDescription = extensionIn(codec, topology ?? {})?.topologyDescription ?? null
    return { topologyDescription, topologyDescriptionStatus: topologyDescription === null ? NONE : PRESENT }
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error
    return { topologyDescriptionStatus: UNREADABLE }
  }
}
