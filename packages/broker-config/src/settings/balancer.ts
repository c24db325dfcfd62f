import { boolean, int32, int64, list, setting } from '@ottla/platform/config'
import { areTopicPatterns, TOPIC_PATTERNS } from '../values/topic-patterns.ts'

const isBrokerId = (text: string) => /^(0|[1-9]\d*)$/.test(text) && Number(text) < 2 ** 31

/** Settings of the balancer, which runs in the active controller. Apache Kafka does not have them. */
export const balancerSettings = {
  'balancer.enable': setting(
    boolean().default('false'),
    'cluster-wide',
    'Whether the controller moves replicas to balance the brokers and to replace dead ones.',
  ),
  'balancer.paused': setting(
    boolean().default('false'),
    'cluster-wide',
    "Whether the balancer's moves in flight are cancelled and no new ones start. This also pauses drains.",
  ),
  'balancer.drain.brokers': setting(
    list()
      .refine('a list of broker ids', (ids) => ids.every(isBrokerId))
      .default(''),
    'cluster-wide',
    'The brokers from which all replicas are moved away, even if balancer.enable is false. They get no new partitions.',
  ),
  'balancer.exclude.topics': setting(
    list().refine(TOPIC_PATTERNS, areTopicPatterns).default(''),
    'cluster-wide',
    'The topics whose replicas move only away from a drained or dead broker. In a name, * matches any characters.',
  ),
  'balancer.max.moves': setting(
    int32().min(1).max(500).default('5'),
    'cluster-wide',
    'The maximum number of partitions that the balancer copies at the same time.',
  ),
  'balancer.throttle.bytes.per.second': setting(
    int64()
      .refine('an integer of at least 1, or -1', (rate) => rate >= 1 || rate === -1)
      .default('52428800'),
    'cluster-wide',
    'The rate at which each broker sends or receives the replicas that the balancer moves; -1 means no limit.',
  ),
  'balancer.move.timeout.ms': setting(
    int64().min(1).default('86400000'),
    'cluster-wide',
    'How long a new replica may take to catch up before the balancer cancels its move.',
  ),
  'balancer.interval.ms': setting(
    int32().min(100).default('60000'),
    'cluster-wide',
    'How often the balancer collects the sizes of replicas and checks the balance. It reacts to broker changes at once.',
  ),
  'balancer.dead.broker.timeout.ms': setting(
    int64().min(-1).default('1800000'),
    'cluster-wide',
    'How long a broker must be down before its replicas are replaced on other brokers; -1 means never.',
  ),
  'balancer.max.down.brokers.percent': setting(
    int32().min(0).max(100).default('20'),
    'cluster-wide',
    'If more than this share of the brokers is down, no dead broker is replaced. One broker may always be down.',
  ),
  'balancer.count.tolerance.percent': setting(
    int32().min(0).default('10'),
    'cluster-wide',
    'The tolerated difference between the replica or leader counts of two brokers, relative to the average count.',
  ),
  'balancer.disk.tolerance.percent': setting(
    int32().min(1).default('20'),
    'cluster-wide',
    'The tolerated difference between the disk use of two brokers, relative to the average use.',
  ),
  'balancer.disk.tolerance.bytes': setting(
    int64().min(0).default('10737418240'),
    'cluster-wide',
    'A difference between the disk use of two brokers that is always tolerated.',
  ),
  'balancer.disk.window.ms': setting(
    int64().min(1).default('3600000'),
    'cluster-wide',
    'The time over which the sizes of partitions are averaged, and the minimum time between two plans for disk use.',
  ),
  'balancer.disk.max.percent': setting(
    int32().min(1).max(100).default('85'),
    'cluster-wide',
    'The balancer does not fill the disks of a broker beyond this share.',
  ),
}
