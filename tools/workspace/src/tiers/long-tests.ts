const ALL = /./

/**
 * The tests of the second tier that `--short` leaves out, so that CI ends within 30 minutes. A pattern is matched against
 * the titles of a test's groups and its own, joined by spaces. Never list the regression test of a fault.
 */
export const longTests: Readonly<Record<string, RegExp>> = {
  'tools/workspace/src/readme-examples.test.ts':
    /tutorial|start\/sql\.md|output that (examples|packages\/streams|docs\/(broker|client|schemas|connect|streams|sql|tables|tools|deploy|upgrade|migrate))\//,
  'tools/workspace/src/first-start.test.ts': ALL,
  'tools/workspace/src/published-apps.test.ts': ALL,
  'tools/workspace/src/published-library.test.ts': /^jest can|^Bun runs|old module resolution/,
  'tools/workspace/src/release-rehearsal.test.ts': ALL,
  // Other files replay most of SQL's and Debezium's recordings in one process.
  'tools/conformance/src/outside.test.ts':
    /conformance '(sql|debezium|converters|tiered) |'folder (.*clean|releases\/(9c55fcf|535c6d43|ab21fa77))|of earlier releases work/,
  'tools/conformance/src/recordings.test.ts':
    /CDC connector writes|acl-matrix|quotas|connect-worker|--setup (?!topics)/,
  'tools/conformance/src/clients.test.ts': /^(kcat|kafka-python|kafkajs|ottla kafkajs|platformatic) /,
  'tools/conformance/src/folder/index.test.ts': /: clean$/,
  'tools/site/src/build-site.test.ts': /^the real site/,
  'tools/end-to-end/src/console/tour.test.ts': ALL,
  'tools/end-to-end/src/procedures/procedures.test.ts':
    /^with a dynamic quorum|acknowledged record (?!in a rolling|when a disk)/,
  'tools/end-to-end/src/console/console.test.ts': /keeps chart history across a restart|shows a stopped broker/,
  'tools/end-to-end/src/console/everyday-tasks.test.ts': /deletes several topics|grants access/,
  'tools/end-to-end/src/quorum/index.test.ts': ALL,
  'tools/end-to-end/src/quorum/recover.test.ts': /in a dynamic quorum lose/,
  'tools/end-to-end/src/tables/lake.test.ts': /and Java (?!a key stays the same)/,
  'examples/nestjs/src/main.test.ts': /NestJS 11/,
  'tools/mutate/src/test-run.test.ts': ALL,
  'tools/end-to-end/src/registry/index.test.ts': ALL,
  'tools/end-to-end/src/connectors/index.test.ts': ALL,
  'tools/end-to-end/src/connect/databases.test.ts': ALL,
  'tools/end-to-end/src/replication/index.test.ts': ALL,
  'tools/end-to-end/src/upgrade/going-back.test.ts': ALL,
  'packages/tables/src/table/maintenance.test.ts': /after 10,000 commits/,
  // Every workload still runs, and so do all regression seeds.
  'tools/sim/src/main.test.ts': /replays a '(share|streams)' seed/,
  'tools/sim/src/swarm.test.ts':
    /^(cluster|share|streams|sql|sql-windows|links|balance) produces the same run|^produce seed \d\d$|^compaction seed [4-9]$/,
  'tools/sim/src/workload/aged.test.ts': /^aged seeds/,
  'tools/sim/src/workload/balance.test.ts': /^balance seeds/,
  'tools/sim/src/workload/cluster.test.ts': /^cluster seeds/,
  'tools/sim/src/workload/groups.test.ts': /^groups seeds [1-9]/,
  'tools/sim/src/workload/links.test.ts': /^links seeds/,
  'tools/sim/src/workload/operator.test.ts': /^operator seeds/,
  'tools/sim/src/workload/sql-fuzz.test.ts': /and shrinks it/,
  'tools/sim/src/workload/sql.test.ts': /^sql(-windows)? seeds/,
  'tools/sim/src/workload/streams.test.ts': /^streams seeds/,
  'tools/sim/src/workload/storage.test.ts': /^storage(-races)? seeds [1-9]/,
  'tools/sim/src/workload/transactions.anomalies.test.ts': /stuck producers/,
  'tools/sim/src/workload/transactions.test.ts': /^transactions seeds [1-9]/,
  'tools/sim/src/workload/tables.test.ts': /^tables seeds/,
}
