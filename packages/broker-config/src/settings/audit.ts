import { int32, int64, setting, string } from '@ottla/platform/config'
import { parseAuditRules, RULE_SYNTAX } from '../audit-rules.ts'

/** Who did what. Kafka has no audit log, so DescribeConfigs lists these only where they are set. */
export const auditSettings = {
  'audit.log.dir': setting(
    string().unset(),
    'read-only',
    'Write audit events as JSON lines to audit-NODE.jsonl in this folder, which must not be a data folder.',
  ),
  'audit.log.topic': setting(
    string()
      .refine('the name of a topic', (text) => /^(?!\.\.?$)[\w.-]{1,249}$/.test(text))
      .unset(),
    'read-only',
    'Write the audit events of a broker to this topic, which is created if it is missing.',
  ),
  'audit.log.rules': setting(
    string()
      .refine(RULE_SYNTAX, (text) => parseAuditRules(text) !== undefined)
      .default('record event=authentication,change; record outcome=denied'),
    'read-only',
    'Record the events that these rules select. The first rule that matches decides.',
  ),
  'audit.log.repeat.interval.ms': setting(
    int32().min(0).default('60000'),
    'read-only',
    'Record the same allowed access of the same client only once in this time; 0 records each.',
  ),
  'audit.log.queue.bytes': setting(
    int32().min(1024).default('8388608'),
    'read-only',
    'Let this many bytes of events wait for the file, and as many for the topic.',
  ),
  'audit.log.when.full': setting(
    string().oneOf(['drop', 'refuse']).default('drop'),
    'read-only',
    'While a queue is full, drop and count events, or also refuse the requests that would be recorded.',
  ),
  'audit.log.file.bytes': setting(
    int64().min(1024).default('104857600'),
    'read-only',
    'Begin a new audit file beyond this size.',
  ),
  'audit.log.file.backups': setting(
    int32().min(1).default('10'),
    'read-only',
    'Keep this many older audit files, and delete the rest.',
  ),
}
