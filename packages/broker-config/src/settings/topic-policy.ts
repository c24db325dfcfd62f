import { int16, list, setting } from '@ottla/platform/config'
import { areTopicPatterns, TOPIC_PATTERNS } from '../values/topic-patterns.ts'

/** Declarative topic policies, which replace Kafka's policy classes. Apache Kafka does not have these settings. */
export const topicPolicySettings = {
  'topic.policy.names': setting(
    list().refine(TOPIC_PATTERNS, areTopicPatterns).default(''),
    'cluster-wide',
    'The names that new topics may have, in which * matches any characters. If empty, all names are allowed.',
  ),
  'topic.policy.min.replication.factor': setting(
    int16().min(1).default('1'),
    'cluster-wide',
    'The lowest replication factor that a new topic may have, or that a reassignment may leave.',
  ),
  'topic.policy.configs': setting(
    list().default(''),
    'cluster-wide',
    'The rules that the settings of topics must satisfy, each as NAME>=NUMBER, NAME<=NUMBER or NAME=VALUE.',
  ),
  'topic.policy.exempt.names': setting(
    list().refine(TOPIC_PATTERNS, areTopicPatterns).default(''),
    'cluster-wide',
    "The topics that no topic.policy setting applies to. The brokers' own topics are always exempt.",
  ),
}
