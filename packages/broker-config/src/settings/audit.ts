import { int32, int64, setting, string } from '@ottla/platform/config'
import { parseAuditRules, RULE_SYNTAX } from '../values/audit-rules.ts'

/** Audit log settings. Kafka has no audit log, so DescribeConfigs lists these only if they are set. */
export const auditSettings = {
  'audit.log.dir': setting(
    string().unset(),
    'read-only',
    'The directory in which audit events are written as JSON lines to audit-NODE.jsonl. It must not be a log directory.',
  ),
  'audit.log.topic': setting(
    string()
      .refine('the name of a topic', (text) => /^(?!\.\.?$)[\w.-]{1,249}$/.test(text))
      .unset(),
    'read-only',
    'The topic to which a broker writes audit events. It is created if it does not exist.',
  ),
  'audit.log.rules': setting(
    string()
      .refine(RULE_SYNTAX, (text) => parseAuditRules(text) !== undefined)
      .default('record event=authentication,change; record outcome=denied'),
    'read-only',
    'The rules that select which events are recorded. The first matching rule decides.',
  ),
  'audit.log.repeat.interval.ms': setting(
    int32().min(0).default('60000'),
    'read-only',
    'The interval within which the same allowed access by the same client is recorded only once; 0 records every access.',
  ),
  'audit.log.queue.bytes': setting(
    int32().min(1024).default('8388608'),
    'read-only',
    'The size of the queue of audit events that wait to be written. The file and the topic each have a queue of this size.',
  ),
  'audit.log.when.full': setting(
    string().oneOf(['drop', 'refuse']).default('drop'),
    'read-only',
    'What happens while an audit queue is full: drop discards and counts events, and refuse also rejects the requests that would be recorded.',
  ),
  'audit.log.file.bytes': setting(
    int64().min(1024).default('104857600'),
    'read-only',
    'The size at which the audit file is rotated.',
  ),
  'audit.log.file.backups': setting(
    int32().min(1).default('10'),
    'read-only',
    'The number of rotated audit files to keep.',
  ),
}
