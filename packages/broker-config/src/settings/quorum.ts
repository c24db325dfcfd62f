import { boolean, int32, list, setting } from '@ottla/platform/config'

/** Settings for the KRaft controller quorum. */
export const quorumSettings = {
  'controller.quorum.voters': setting(
    list().default(''),
    'read-only',
    'The voters of a static quorum, as ID@HOST:PORT.',
    { importance: 'high' },
  ),
  'controller.quorum.bootstrap.servers': setting(
    list().default(''),
    'read-only',
    'The controllers to contact to discover a dynamic quorum, as HOST:PORT.',
    { importance: 'high' },
  ),
  'controller.quorum.election.timeout.ms': setting(
    int32().min(0).default('1000'),
    'read-only',
    'How long an election may remain undecided before a new one starts.',
    { importance: 'high' },
  ),
  'controller.quorum.fetch.timeout.ms': setting(
    int32().min(0).default('2000'),
    'read-only',
    'How long a controller may go without hearing from the leader before it starts an election.',
    { importance: 'high' },
  ),
  'controller.quorum.election.backoff.max.ms': setting(
    int32().min(0).default('1000'),
    'read-only',
    'The maximum random backoff after an election that no candidate won.',
    { importance: 'high' },
  ),
  'controller.quorum.append.linger.ms': setting(
    int32().min(0).default('25'),
    'read-only',
    'How long the leader collects records before writing them to disk. Ottla writes whatever arrived during the previous write.',
    { support: 'no-effect' },
  ),
  'controller.quorum.request.timeout.ms': setting(
    int32().min(0).default('2000'),
    'read-only',
    'How long to wait for a response from another controller.',
  ),
  'controller.quorum.retry.backoff.ms': setting(
    int32().min(0).default('20'),
    'read-only',
    'How long to wait before retrying a request to another controller.',
    { importance: 'low' },
  ),
  'controller.quorum.fetch.max.bytes': setting(
    int32().min(1).default('1048576'),
    'read-only',
    'The approximate maximum size of one fetch from the metadata log.',
    { importance: 'low' },
  ),
  'controller.quorum.fetch.snapshot.max.bytes': setting(
    int32().min(1).default('1048576'),
    'read-only',
    'The approximate maximum size of one fetch from a metadata snapshot.',
    { importance: 'low' },
  ),
  'controller.quorum.auto.join.enable': setting(
    boolean().default('false'),
    'read-only',
    'Whether a controller adds itself to the voters when it starts.',
    { importance: 'low' },
  ),
}
