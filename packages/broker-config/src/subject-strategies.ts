/** Maps the class name of each Confluent subject name strategy to the source of the subject name. */
export const subjectStrategies = {
  'io.confluent.kafka.serializers.subject.TopicNameStrategy': 'topic',
  'io.confluent.kafka.serializers.subject.RecordNameStrategy': 'record',
  'io.confluent.kafka.serializers.subject.TopicRecordNameStrategy': 'topic and record',
} as const

export type SubjectStrategy = (typeof subjectStrategies)[keyof typeof subjectStrategies]
