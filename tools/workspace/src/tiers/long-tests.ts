const ALL = /./

/**
 * The tests of the second tier that `--short` leaves out, so that CI ends within 30 minutes. A pattern is matched against
 * the titles of a test's groups and its own, joined by spaces. Never list the regression test of a fault.
 */
export const longTests: Readonly<Record<string, RegExp>> = {
  'tools/workspace/src/readme-examples.test.ts': /tutorial|output that (examples|docs\/operate)\//,
  'tools/workspace/src/first-start.test.ts': ALL,
  'tools/workspace/src/published-apps.test.ts': ALL,
  'tools/workspace/src/release-rehearsal.test.ts': ALL,
  // Other files replay most of SQL's and Debezium's recordings in one process.
  'tools/conformance/src/outside.test.ts': /conformance '(sql|debezium|converters) |of earlier releases work/,
  'tools/conformance/src/recordings.test.ts': /CDC connector writes|--setup (?!topics)/,
  'tools/conformance/src/clients.test.ts': /^(kcat|kafka-python|kafkajs|ottla kafkajs|platformatic) /,
  'tools/site/src/build-site.test.ts': /^the real site/,
  'tools/end-to-end/src/console/tour.test.ts': ALL,
  'tools/end-to-end/src/procedures/procedures.test.ts':
    /^with a dynamic quorum|acknowledged record (?!in a rolling|when a disk)/,
  'tools/end-to-end/src/replication/index.test.ts': ALL,
  'tools/end-to-end/src/upgrade/going-back.test.ts': ALL,
  'packages/tables/src/table/maintenance.test.ts': /after 10,000 commits/,
  // swarm.test.ts still runs two seeds of every workload, and all regression seeds.
  'tools/sim/src/workload/balance.test.ts': /^balance seeds/,
  'tools/sim/src/workload/cluster.test.ts': /^cluster seeds [1-9]/,
  'tools/sim/src/workload/groups.test.ts': /^groups seeds [1-9]/,
  'tools/sim/src/workload/links.test.ts': /^links seeds/,
  'tools/sim/src/workload/sql.test.ts': /^sql-windows seeds/,
  'tools/sim/src/workload/storage.test.ts': /^storage seeds [1-9]/,
  'tools/sim/src/workload/tables.test.ts': /^tables seeds/,
}
