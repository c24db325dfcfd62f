import {
  type StreamsGroupTopologyDescriptionUpdateRequest as Request,
  type StreamsGroupTopologyDescriptionUpdateResponse as Response,
  streamsGroupTopologyDescriptionUpdateApi,
} from '@ottla/protocol/messages'
import { defineHandler } from '../server/handler.ts'
import { requireStreamsGroups } from './groups/streams-group-rules.ts'

/** Handles StreamsGroupTopologyDescriptionUpdate: stores the processors of a streams group, for tools to show. */
export const handler = defineHandler<Request, Response>({
  api: streamsGroupTopologyDescriptionUpdateApi,

  handle(request, { broker, access }) {
    requireStreamsGroups(broker)
    return access.groups.withId('READ', request.groupId).run((shard) => shard.updateTopologyDescription(request))
  },

  failed: (_request, errorCode) => ({ errorCode }),
})
