"""Tests the REST proxy at the given URL with third-party clients, and prints a line for each check."""
import asyncio
import base64
import json
import os
import sys
import time
import traceback

os.environ['KAFKAREST_LOG_LEVEL'] = 'ERROR'

import httpx
import websocket
from httpx_sse import connect_sse
from kafka_bridge_client import KafkaBridgeConsumer, KafkaBridgeProducer
from kafka_mcp.api.api_client_kafka import KafkaApi
from openapi_spec_validator import validate
from pymapr_kafkarest.kafkarest import MaprKlient, MaprKProducer

URL = sys.argv[1]
LARGE = 2**63 - 1
api = KafkaApi(URL)


def soon(ask):
    """Returns the first non-empty response. Changes take a moment to reach the broker's metadata."""
    deadline = time.monotonic() + 60
    while True:
        try:
            answer = ask()
            assert answer
            return answer
        except Exception:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.1)


def bridge_client():
    """kafka-bridge-client: binary records, a consumer that commits, and its successor"""
    producer = KafkaBridgeProducer(URL, timeout=60)
    producer.send('bridged', {'key': 'k', 'value': b'\x00first'}, binary=True)

    async def next_value():
        consumer = KafkaBridgeConsumer(
            'bridged', bootstrap_server=URL, group_id='bridge', auto_offset_reset='earliest', enable_auto_commit=False,
            consumer_name='one', proxy='confluent', client_timeout_seconds=60)
        async with consumer:
            async for record in consumer.get_records(max_bytes=100_000):
                await consumer.commit()
                return base64.b64decode(record['value'])

    assert asyncio.run(next_value()) == b'\x00first'
    producer.send('bridged', {'key': 'k', 'value': b'second'}, binary=True)
    assert asyncio.run(next_value()) == b'second'


def mapr_client():
    """pymapr-kafkarest: JSON records, an instance that exists already, and seeks"""
    values = [{'id': LARGE}, {'text': 'é'}]
    # This client repeats a request that has succeeded unless retry is 0.
    producer = MaprKProducer(f'{URL}/', headers={})
    producer.retry = 0
    producer.produce([{'value': value} for value in values], topic='mapr')
    client = MaprKlient(f'{URL}/', 'mapr', headers={}, topics=['mapr'], instance='one', follow_base_uri=True)
    client.connect()
    client.connect(clear=True)
    client.subscribe()
    assert [record['value'] for record in soon(client.consume)] == values
    assert soon(lambda: client.consume(position=1))[0]['offset'] == 1
    assert soon(lambda: client.consume(seek='beginning'))[0]['offset'] == 0


def topics():
    """kafka-mcp: v3 clusters, brokers, topics, partitions and configs"""
    assert api.get_cluster()['cluster_id'] == api.cluster_id()
    broker = api.list_brokers()['data'][0]['broker_id']
    assert api.get_broker(broker)['port'] > 0
    assert api.create_topic('managed', 2, configs={'retention.ms': 9000000})['partitions_count'] == 2
    assert len(soon(lambda: api.list_partitions('managed'))['data']) == 2
    assert api.get_partition('managed', 1)['leader']['related'].endswith(f'/replicas/{broker}')
    api.update_topic_config('managed', 'segment.ms', '8000000')
    api.update_topic_configs('managed', {'cleanup.policy': 'compact'})
    wanted = {'retention.ms': '9000000', 'segment.ms': '8000000', 'cleanup.policy': 'compact'}
    configs = lambda: {one['name']: one['value'] for one in api.list_topic_configs('managed')['data']}
    soon(lambda: wanted.items() <= configs().items())
    api.delete_topic('managed')
    soon(lambda: 'managed' not in [one['topic_name'] for one in api.list_topics()['data']])


def groups():
    """kafka-mcp: v3 produce, a v2 consumer, and the lag of its group"""
    assert api.produce_record('lagging', {'id': LARGE}, key='k')['offset'] == 0
    instance = api.create_consumer('lagging')['instance_id']
    api.subscribe_consumer('lagging', instance, ['lagging'])
    [record] = soon(lambda: api.consume_records('lagging', instance))
    assert (record['key'], record['value']) == ('k', {'id': LARGE})
    api.commit_offsets('lagging', instance)
    api.produce_record('lagging', 'unread')
    assert api.get_consumer_group('lagging')['state'] == 'STABLE'
    assert 'lagging' in [one['consumer_group_id'] for one in api.list_consumer_groups()['data']]
    [member] = api.list_consumers('lagging')['data']
    summary = api.get_group_lag_summary('lagging')
    assert (summary['total_lag'], summary['max_lag_consumer_id']) == (1, member['consumer_id'])
    api.delete_consumer('lagging', instance)
    assert api.get_group_lags('lagging')['data'][0]['current_offset'] == 1


def acls():
    """kafka-mcp: v3 ACLs"""
    acl = dict(resource_type='TOPIC', resource_name='shop', pattern_type='PREFIXED', principal='User:shop', host='*',
               operation='DESCRIBE_CONFIGS', permission='ALLOW')
    api.create_acl(**acl)
    [found] = soon(lambda: api.list_acls(principal='User:shop')['data'])
    assert acl.items() <= found.items()
    assert api.delete_acls(**acl)['data'] == [found]


def events():
    """httpx-sse: a snapshot, and resuming it"""
    for key, value in [('a', 1), ('b', 2), ('a', LARGE)]:
        api.produce_record('table', {'n': value}, key=key, key_format='STRING')

    def read(headers):
        url = f'{URL}/topics/table/stream?snapshot=true&until=end'
        with httpx.Client(timeout=60) as client, connect_sse(client, 'GET', url, headers=headers) as source:
            return [event for event in source.iter_sse() if event.event == 'message']

    first, second = read({})
    assert [event.json()['value']['n'] for event in (first, second)] == [2, LARGE]
    assert [event.data for event in read({'Last-Event-ID': first.id})] == [second.data]


def socket():
    """websocket-client: records as they are written, with a filter"""
    api.produce_record('live', {'n': 9})
    connection = websocket.create_connection(f'ws{URL[4:]}/topics/live/stream?filter=value.n%3E1', timeout=60)
    messages = (json.loads(text) for text in connection)
    next(one for one in messages if one['event'] == 'caught-up')
    for n in (1, 2):
        api.produce_record('live', {'n': n})
    assert next(one for one in messages if one['event'] == 'record')['data']['value'] == {'n': 2}
    connection.close()


def document():
    """openapi-spec-validator: the OpenAPI document"""
    validate(httpx.get(f'{URL}/openapi.json', timeout=60).json())


checks = [bridge_client, mapr_client, topics, groups, acls, events, socket, document]
failed = 0
for check in checks:
    try:
        check()
        print(f'ok    {check.__doc__}')
    except Exception:
        failed += 1
        print(f'FAIL  {check.__doc__}\n{traceback.format_exc()}')
print(f'{len(checks) - failed} passed, {failed} failed')
sys.exit(1 if failed else 0)
