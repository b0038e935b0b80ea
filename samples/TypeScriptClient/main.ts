// Creates a network as an admin, joins it as a node, follows its events, and checks a certificate.
import assert from "node:assert/strict";
import { createPrivateKey, randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { EventSourceParserStream } from "eventsource-parser/stream";
import { decodeJwt, decodeProtectedHeader, SignJWT } from "jose";
import createClient from "openapi-fetch";
import { verifier } from "./certificates.ts";
import type { components, paths } from "./schema.js";
import { createKey, signed } from "./signing.ts";

type Schemas = components["schemas"];

const baseUrl = process.env.REGISTRY_URL ?? "http://127.0.0.1:8081/v1";
const token = readFileSync(process.env.MEMBERSHIP_TOKEN_FILE ?? "membership-dev/tokens", "utf8").trim();
const admin = createClient<paths>({ baseUrl, headers: { Authorization: `Bearer ${token}` } });
const anyone = createClient<paths>({ baseUrl });

/** Repeats a request until it has a final answer. All attempts have the same idempotency key, so a change takes effect once. */
async function call<T>(send: (key: string) => Promise<{ data?: T; error?: Schemas["Error"]; response: Response }>): Promise<T> {
  const key = randomUUID();
  for (let attempt = 1; attempt <= 30; attempt++) {
    const answer = await send(key).catch(() => undefined);
    if (answer?.data) return answer.data;
    if (answer && answer.response.status < 500 && answer.response.status !== 429) throw new Error(`${answer.error?.code}: ${answer.error?.error}`);
    await setTimeout(1000 * Number(answer?.response.headers.get("Retry-After") ?? 1));
  }
  throw new Error("The registry does not answer, so the outcome is unknown.");
}

// The test vector of the manual. Its seed is 32 bytes with the value 7.
const known = createPrivateKey({ key: Buffer.from(`302e020100300506032b657004220420${"07".repeat(32)}`, "hex"), format: "der", type: "pkcs8" });
const vector = signed(known, {
  type: "join_network", node_id: 1001, network_id: 1, signer: 1001, cluster: "alpha", request_id: "00112233445566770000000000000001", issued_at: 1763900000,
});
assert.equal(vector.signatures[0]?.sig, "Q4tJnXuA9LYZrA8esxPzwyjUWwa1EDbbJJDiqDimq0P3uN3tVwqAOvtYHg5JD1Xio+n63lG7Y8irqfMkurQ6Cw==");

const { cluster } = await call(() => admin.POST("/status"));
const register = (public_key: string) => call(idempotency_key => admin.POST("/register_node", { body: { public_key, idempotency_key } }));
const key = createKey();
const [owner, guest] = [await register(createKey().publicKey), await register(key.publicKey)];
const { network_id, revision } = await call(idempotency_key =>
  admin.POST("/create_network", {
    body: { node_id: owner.node_id, name: `team-${owner.node_id}`, join_rule: "open", rules: { links: 2, cycle: "24h" }, idempotency_key },
  }));

const joined = await call(idempotency_key => anyone.POST("/join_network", {
  body: signed<Schemas["JoinNetworkRequest"]>(key.privateKey, {
    type: "join_network", node_id: guest.node_id, network_id, signer: guest.node_id, cluster, issued_at: Math.floor(Date.now() / 1000), idempotency_key,
  }),
}));
console.log(`Node ${guest.node_id} has joined as ${joined.role}, with the address ${joined.address}.`);

const { nodes } = await call(() => admin.POST("/list_nodes", { body: { network_id } }));
assert.deepEqual(nodes.map(node => node.role), ["owner", "member"]);

const backbone = await call(() => admin.POST("/list_networks", { body: { limit: 1 } }));
const { networks } = await call(() => admin.POST("/list_networks", { body: { after: backbone.next } }));
assert.ok(networks.some(network => network.id === network_id));

/** Opens a stream after the given event, and closes it after its first page. */
async function readPage(lastId?: string) {
  const stream = await call(() => admin.POST("/watch", {
    body: { network_id, from_revision: revision, max: 1, wait_ms: 10000, follow: true }, params: { header: { "Last-Event-ID": lastId } }, parseAs: "stream",
  }));
  const events = stream!.pipeThrough(new TextDecoderStream()).pipeThrough(new EventSourceParserStream()).getReader();
  const { id, data } = (await events.read()).value!;
  await events.cancel();
  return { id, page: JSON.parse(data) as Schemas["WatchAnswer"] };
}

const first = await readPage();
const second = await readPage(first.id);

// A page holds all events of a write. On a server with machine routes, the join also sets the member's IP address.
const actions = [first, second].map(({ page }) => page.events?.[0]?.action);
assert.deepEqual(actions, ["network.created", "network.joined"]);
console.log(`The events were ${actions.join(" and ")}.`);

// The verifier has its keys from before the rotation, and they include the next key.
const verify = await verifier(baseUrl, cluster, network_id);
await call(idempotency_key => admin.POST("/rotate_signing_key", { body: { revoke: true, idempotency_key } }));
const { certificate, expires_at } = await call(() => admin.POST("/get_certificate", { body: { network_id, node_id: guest.node_id } }));
const member = await verify(certificate);
assert.deepEqual([member.sub, member.role, member.public_key], [String(guest.node_id), "member", key.publicKey]);

const [header, , signature] = certificate.split(".");
const altered = [header, Buffer.from(JSON.stringify({ ...member, role: "owner" })).toString("base64url"), signature].join(".");
const foreign = await new SignJWT(decodeJwt(certificate)).setProtectedHeader({ alg: "EdDSA", kid: decodeProtectedHeader(certificate).kid }).sign(key.privateKey);
await assert.rejects(verify(certificate, new Date(1000 * expires_at)), { code: "ERR_JWT_EXPIRED" });
await assert.rejects(verify(altered), { code: "ERR_JWS_SIGNATURE_VERIFICATION_FAILED" });
await assert.rejects(verify(foreign), { code: "ERR_JWS_SIGNATURE_VERIFICATION_FAILED" });
await assert.rejects((await verifier(baseUrl, cluster, network_id + 1))(certificate), { code: "ERR_JWT_CLAIM_VALIDATION_FAILED" });
console.log("The certificate is valid. An expired, an altered and a foreign one are refused.");
