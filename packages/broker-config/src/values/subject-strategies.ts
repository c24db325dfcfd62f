/**
 * Maps the class name of each Confluent subject name strategy to what it builds the subject name from: the topic name,
 * the record name, or both.
 */
export const subjectStrategies = {
  'io.confluent.kafka.serializers.subject.TopicNameStrategy': 'topic',
  'io.confluent.kafka.serializers.subject.RecordNameStrategy': 'record',
  'io.confluent.kafka.serializers.subject.TopicRecordNameStrategy': 'topic and record',
} as const

export type SubjectStrategy = (typeof subjectStrategies)[keyof typeof subjectStrategies]
