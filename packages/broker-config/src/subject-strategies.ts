/** What the subject of a schema is named after, by the class that Confluent's clients name. */
export const subjectStrategies = {
  'io.confluent.kafka.serializers.subject.TopicNameStrategy': 'topic',
  'io.confluent.kafka.serializers.subject.RecordNameStrategy': 'record',
  'io.confluent.kafka.serializers.subject.TopicRecordNameStrategy': 'topic and record',
} as const

export type SubjectStrategy = (typeof subjectStrategies)[keyof typeof subjectStrategies]
