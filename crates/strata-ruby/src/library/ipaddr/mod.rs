//! `IPAddr`, in version 1.2.4.

mod address;

use std::rc::Rc;

use address::Family::{self, V4, V6};
use address::{Address, invalid, invalid_prefix};

use super::file::outside;
use super::options::parsed_str;
use crate::core::comparable::COMPARABLE;
use crate::core::range;
use crate::errors::{ARGUMENT_ERROR, error};
use crate::{
    Builtin, Call, Encoding, MANY, Method, OBJECT, Result, Stop, Text, Type, Value, View, Vm,
    method,
};

pub(super) static ALL: &[&Builtin] =
    &[&IPADDR, &SOCKET, &ERROR, &INVALID_ADDRESS, &INVALID_PREFIX, &FAMILY_ERROR];

static IPADDR: Builtin = Builtin::class("IPAddr", &OBJECT)
    .includes(&[&COMPARABLE])
    .methods(&[FORMS, QUESTIONS, ARITHMETIC])
    .class_methods(&[&[
        method("new", 0..=2, new),
        method("new_ntoh", 1..=1, |vm, call| Ok(vm.wrap(&IPADDR, from_bytes(vm, call.get(0))?))),
        method("ntop", 1..=1, |vm, call| Ok(vm.string(from_bytes(vm, call.get(0))?.long()))),
    ]])
    .constants(&[
        ("IN4MASK", |ruby| ruby.big(V4.ones().into())),
        ("IN6MASK", |ruby| ruby.big(V6.ones().into())),
    ]);

static SOCKET: Builtin = Builtin::class("Socket", &OBJECT)
    .class_methods(&[&[method("getaddrinfo gethostbyaddr gethostbyname gethostname getifaddrs getnameinfo getservbyname ip_address_list new tcp", 0..=MANY, outside)]])
    .constants(&[("AF_UNSPEC", |_| Ok(0_i64.into())), ("AF_INET", |_| Ok((V4 as i64).into())), ("AF_INET6", |_| Ok((V6 as i64).into()))]);

static ERROR: Builtin = error("IPAddr::Error", &ARGUMENT_ERROR);
static INVALID_ADDRESS: Builtin = error("IPAddr::InvalidAddressError", &ERROR);
static INVALID_PREFIX: Builtin = error("IPAddr::InvalidPrefixError", &INVALID_ADDRESS);
static FAMILY_ERROR: Builtin = error("IPAddr::AddressFamilyError", &ERROR);

const FORMS: &[Method] = &[
    method("to_s", 0..=0, |vm, call| {
        Ok(vm.string(
            this(vm, call)?.short().ok_or_else(|| vm.unsupported("this zone of an address"))?,
        ))
    }),
    method("to_string", 0..=0, |vm, call| Ok(vm.string(this(vm, call)?.long()))),
    method("inspect", 0..=0, |vm, call| {
        let it = this(vm, call)?;
        let version = if it.family == V4 { 4 } else { 6 };
        Ok(vm.string(format!(
            "#<IPAddr: IPv{version}:{}/{}>",
            it.long(),
            it.family.in_full(it.mask)
        )))
    }),
    method("to_i", 0..=0, |vm, call| vm.big(this(vm, call)?.bits.into())),
    method("family", 0..=0, |vm, call| Ok((this(vm, call)?.family as i64).into())),
    method("prefix", 0..=0, |vm, call| Ok(i64::from(this(vm, call)?.mask.count_ones()).into())),
    method("netmask", 0..=0, |vm, call| {
        this(vm, call).map(|it| vm.string(it.family.in_full(it.mask)))
    }),
    method("reverse", 0..=0, |vm, call| Ok(vm.string(this(vm, call)?.reversed()))),
    method("ip6_arpa", 0..=0, |vm, call| Ok(vm.string(only(vm, call, V6)?.reversed()))),
    method("zone_id", 0..=0, |vm, call| {
        let zone = only(vm, call, V6)?.zone.clone();
        Ok(if zone.is_empty() { Value::NIL } else { vm.string(zone) })
    }),
    method("hton", 0..=0, |vm, call| {
        let it = this(vm, call)?;
        let start = 16 - it.family.width() as usize / 8;
        Ok(vm.string(Text::new(it.bits.to_be_bytes()[start..].to_vec(), Encoding::Binary)))
    }),
    method("to_range", 0..=0, |vm, call| {
        let it = this(vm, call)?;
        let host = |bits| vm.wrap(&IPADDR, Address::host(it.family, bits));
        range::new(vm, host(it.first()), host(it.last()), false)
    }),
];

const QUESTIONS: &[Method] = &[
    method("ipv4?", 0..=0, |vm, call| Ok((this(vm, call)?.family == V4).into())),
    method("ipv6?", 0..=0, |vm, call| Ok((this(vm, call)?.family == V6).into())),
    method("ipv4_mapped?", 0..=0, |vm, call| Ok(this(vm, call)?.is_mapped().into())),
    method("ipv4_compat?", 0..=0, |vm, call| Ok(this(vm, call)?.is_compatible().into())),
    method("loopback?", 0..=0, |vm, call| is_in(vm, call, &["127.0.0.0/8", "::1"])),
    method("link_local?", 0..=0, |vm, call| is_in(vm, call, &["169.254.0.0/16", "fe80::/10"])),
    method("private?", 0..=0, |vm, call| {
        is_in(vm, call, &["10.0.0.0/8", "172.16.0.0/12", "192.168.0.0/16", "fc00::/7"])
    }),
    method("==", 1..=1, |vm, call| Ok((order(vm, call)? == Some(0)).into())),
    method("<=>", 1..=1, |vm, call| Ok(order(vm, call)?.into())),
    method("eql?", 1..=1, |vm, call| {
        Ok((vm.hash_key(call.this)? == vm.hash_key(call.get(0))?).into())
    }),
    method("include? ===", 1..=1, |vm, call| {
        let outer = this(vm, call)?;
        let inner = operand(vm, call)?;
        Ok((outer.family == inner.family
            && outer.first() <= inner.first()
            && inner.last() <= outer.last())
        .into())
    }),
];

const ARITHMETIC: &[Method] = &[
    method("&", 1..=1, |vm, call| {
        with_bits(vm, call, this(vm, call)?.bits & operand(vm, call)?.bits)
    }),
    method("|", 1..=1, |vm, call| {
        with_bits(vm, call, this(vm, call)?.bits | operand(vm, call)?.bits)
    }),
    method("~", 0..=0, |vm, call| {
        with_bits(vm, call, this(vm, call).map(|it| it.bits ^ it.family.ones())?)
    }),
    method("<< >>", 1..=1, shift),
    method("succ", 0..=0, |vm, call| {
        with_bits(vm, call, this(vm, call)?.bits.checked_add(1).ok_or_else(|| invalid(vm))?)
    }),
    method("mask", 1..=1, |vm, call| {
        let network = match vm.view(call.get(0))? {
            View::Integer(length) => this(vm, call)?.with_prefix(vm, length)?,
            View::String(_) => {
                this(vm, call)?.with_written_mask(vm, &parsed_str(vm, call.get(0))?)?
            }
            _ => return Err(vm.unsupported("this kind of netmask")),
        };
        Ok(vm.wrap(&IPADDR, network))
    }),
    method("prefix=", 1..=1, |vm, call| {
        let View::Integer(length) = vm.view(call.get(0))? else { return Err(invalid_prefix(vm)) };
        vm.set_native(call.this, this(vm, call)?.with_prefix(vm, length)?).map(|()| call.this)
    }),
    method("ipv4_mapped", 0..=0, |vm, call| {
        let it = only(vm, call, V4)?;
        Ok(vm.wrap(
            &IPADDR,
            Address { mask: it.mask | !V4.ones(), ..Address::host(V6, it.bits | 0xffff << 32) },
        ))
    }),
    method("native", 0..=0, |vm, call| {
        let it = this(vm, call)?;
        if !it.is_mapped() && !it.is_compatible() {
            return Ok(call.this);
        }
        Ok(vm.wrap(
            &IPADDR,
            Address { mask: it.mask & V4.ones(), ..Address::host(V4, it.bits & V4.ones()) },
        ))
    }),
];

fn this(vm: &Vm<'_>, call: &Call<'_>) -> Result<Rc<Address>> {
    vm.spend(2)?;
    vm.native(call.this)
}

fn only(vm: &Vm<'_>, call: &Call<'_>, family: Family) -> Result<Rc<Address>> {
    let address = this(vm, call)?;
    if address.family == family { Ok(address) } else { Err(invalid(vm)) }
}

fn new(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let family = match call.optional(1).map(|it| vm.view(it)).transpose()? {
        None | Some(View::Integer(0)) => None,
        Some(View::Integer(number)) if number == V4 as i64 => Some(V4),
        Some(View::Integer(number)) if number == V6 as i64 => Some(V6),
        _ => return Err(vm.unsupported("this family of addresses")),
    };
    let address = match (call.optional(0), family) {
        (None, _) => Address::host(V6, 0),
        (Some(text), _) if vm.type_of(text)? == Type::String => {
            Address::parse(vm, &parsed_str(vm, text)?, family)?
        }
        (Some(number), Some(family)) => from_number(vm, number, family)?,
        (_, None) => return Err(vm.error(&FAMILY_ERROR, "address family must be specified")),
    };
    Ok(vm.wrap(&IPADDR, address))
}

fn from_number(vm: &Vm<'_>, value: Value, family: Family) -> Result<Address> {
    let bits = match vm.view(vm.send(value, "to_i", &[])?)? {
        View::Integer(number) => u128::try_from(number).ok(),
        View::Big(number) => u128::try_from(&*number).ok(),
        _ => return Err(vm.unsupported("a `to_i` that gives no integer")),
    };
    Ok(Address::host(family, bits.filter(|it| *it <= family.ones()).ok_or_else(|| invalid(vm))?))
}

fn from_bytes(vm: &Vm<'_>, value: Value) -> Result<Address> {
    let text = vm.text(value)?;
    let family = match text.bytes().len() {
        4 => V4,
        16 => V6,
        _ => return Err(vm.error(&FAMILY_ERROR, "unsupported address family")),
    };
    Ok(Address::host(
        family,
        text.bytes().iter().fold(0, |bits, byte| bits << 8 | u128::from(*byte)),
    ))
}

/// Reads the argument, which may also be a string or a number.
fn operand(vm: &Vm<'_>, call: &Call<'_>) -> Result<Address> {
    let value = call.get(0);
    match vm.as_native::<Address>(value)? {
        Some(address) => Ok((*address).clone()),
        None if vm.type_of(value)? == Type::String => {
            Address::parse(vm, &parsed_str(vm, value)?, None)
        }
        None => from_number(vm, value, this(vm, call)?.family),
    }
}

fn order(vm: &Vm<'_>, call: &Call<'_>) -> Result<Option<i64>> {
    let one = this(vm, call)?;
    match operand(vm, call) {
        Ok(other) if other.family == one.family => Ok(Some(one.bits.cmp(&other.bits) as i64)),
        Ok(_) | Err(Stop::Raise(_)) => Ok(None),
        Err(stop) => Err(stop),
    }
}

fn is_in(vm: &Vm<'_>, call: &Call<'_>, networks: &[&str]) -> Result {
    let address = this(vm, call)?;
    for network in networks {
        vm.spend(4)?;
        let network = Address::parse(vm, network, None)?;
        if network.family == address.family && address.bits & network.mask == network.bits {
            return Ok(true.into());
        }
    }
    Ok(false.into())
}

fn with_bits(vm: &Vm<'_>, call: &Call<'_>, bits: u128) -> Result {
    let address = this(vm, call)?;
    if bits > address.family.ones() {
        return Err(invalid(vm));
    }
    Ok(vm.wrap(&IPADDR, Address { bits, ..(*address).clone() }))
}

fn shift(vm: &Vm<'_>, call: &Call<'_>) -> Result {
    let Address { bits, family, .. } = *this(vm, call)?;
    let count = u32::try_from(vm.integer(call.get(0))?)
        .map_err(|_| vm.unsupported("this shift of an address"))?;
    let bits =
        if call.word() == "<<" { bits.unbounded_shl(count) } else { bits.unbounded_shr(count) };
    with_bits(vm, call, bits & family.ones())
}
