import { api, field } from './notation.ts'

export const streamsGroupTopologyDescriptionUpdate = api({
  key: 93,
  name: 'StreamsGroupTopologyDescriptionUpdate',
  about: 'Stores the sources, processors and sinks of a Streams group, for tools to show.',
  versions: '0',
  flexible: '0+',
  listeners: ['broker'],
  request: {
    fields: [
      field('groupId', 'string', '0+', { entity: 'groupId' }),
      field('memberId', 'string', '0+'),
      field('topologyEpoch', 'int32', '0+'),
      field('topologyDescription', 'TopologyDescription', '0+'),
    ],
    structs: {
      TopologyDescription: [
        field('subtopologies', '[]TopologyDescriptionSubtopology', '0+'),
        field('globalStores', '[]TopologyDescriptionGlobalStore', '0+'),
      ],
      TopologyDescriptionSubtopology: [
        field('subtopologyId', 'string', '0+'),
        field('nodes', '[]TopologyDescriptionNode', '0+'),
      ],
      TopologyDescriptionNode: [
        field('name', 'string', '0+'),
        field('nodeType', 'int8', '0+'),
        field('sourceTopics', '[]string', '0+', { entity: 'topicName' }),
        field('sinkTopic', 'string', '0+', { entity: 'topicName', nullable: '0+', default: null }),
        field('stores', '[]string', '0+'),
        field('successors', '[]string', '0+'),
      ],
      TopologyDescriptionGlobalStore: [
        field('source', 'TopologyDescriptionNode', '0+'),
        field('processor', 'TopologyDescriptionNode', '0+'),
      ],
    },
  },
  response: {
    fields: [
      field('throttleTimeMs', 'int32', '0+'),
      field('errorCode', 'int16', '0+'),
      field('errorMessage', 'string', '0+', { nullable: '0+', default: null }),
    ],
  },
})
