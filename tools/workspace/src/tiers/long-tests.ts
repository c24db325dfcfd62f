const ALL = /./

/**
 * The tests of the second tier that `--short` leaves out, so that CI ends within 30 minutes. A pattern is matched against
 * the titles of a test's groups and its own, joined by spaces. Never list the regression test of a fault.
 */
export const longTests: Readonly<Record<string, RegExp>> = {
  'tools/workspace/src/readme-examples.test.ts': /tutorial|output that examples\//,
  'tools/workspace/src/first-start.test.ts': ALL,
  'tools/workspace/src/published-apps.test.ts': ALL,
  'tools/workspace/src/release-rehearsal.test.ts': ALL,
  // The other files of the suite replay most of these recordings in one process.
  'tools/conformance/src/outside.test.ts': /conformance '(sql|debezium) /,
  'tools/conformance/src/clients.test.ts': /^(kcat|kafka-python|kafkajs|platformatic) /,
  'tools/site/src/build-site.test.ts': /^the real site/,
  'tools/end-to-end/src/console/tour.test.ts': ALL,
  'tools/end-to-end/src/procedures/procedures.test.ts': /^with a dynamic quorum/,
  'tools/end-to-end/src/replication/index.test.ts': ALL,
  'tools/end-to-end/src/upgrade/going-back.test.ts': ALL,
  'tools/sim/src/workload/balance.test.ts': /^balance seeds/,
  'tools/sim/src/workload/cluster.test.ts': /seeds \d\d to/,
}
