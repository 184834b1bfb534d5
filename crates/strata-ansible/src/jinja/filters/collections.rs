//! The filters for resolved lists and maps.

use std::cmp::Ordering;

use hashbrown::HashSet;
use strata_value::{Kind, Value};

use crate::jinja::arguments::Arguments;
use crate::jinja::{limits, operators, python, special};

pub(super) fn apply(name: &str, subject: &Value, arguments: &Arguments<'_, '_>) -> Option<Value> {
    match (name, arguments.positional) {
        ("combine", _) => combine(subject, arguments),
        ("flatten", _) => {
            let [levels, skip_nulls] = arguments.bind(["levels", "skip_nulls"])?;
            let mut flat = Vec::new();
            flatten(
                python::sequence(subject)?,
                levels.unless_null().int_or(i64::MAX)?,
                skip_nulls.flag_or(true)?,
                &mut flat,
            )?;
            Some(Value::list(flat))
        }
        ("items2dict", _) => {
            let [key_name, value_name] = arguments.bind(["key_name", "value_name"])?;
            let key_name = python::string(key_name.text_or("key")?);
            let value_name = python::string(value_name.text_or("value")?);
            let mut pairs = Vec::new();
            for item in python::sequence(subject)? {
                let item = item.as_map()?;
                pairs.push((
                    python::get(item, &key_name)?.clone(),
                    python::get(item, &value_name)?.clone(),
                ));
            }
            python::map(pairs)
        }
        ("dictsort", []) if arguments.is_empty() => {
            let pairs =
                python::pairs(subject.as_map()?).map(|(key, value)| Value::tuple(vec![key, value]));
            by_keys(
                "sort",
                &pairs.collect::<Vec<_>>(),
                &python::elements(subject)?,
                true,
                arguments,
            )
        }
        _ if !arguments.named.is_empty() => None,
        ("zip", [other]) => {
            let pairs = python::elements(subject)?.into_iter().zip(python::elements(other)?);
            Some(Value::list(
                pairs.map(|(left, right)| Value::tuple(vec![left, right])).collect::<Vec<_>>(),
            ))
        }
        ("product", [other]) => {
            let lefts = python::elements(subject)?;
            let rights = python::elements(other)?;
            if lefts.len().checked_mul(rights.len())? > limits::MAX_ELEMENTS / 3 {
                return None;
            }
            let mut pairs = Vec::new();
            for left in &lefts {
                for right in &rights {
                    pairs.push(Value::tuple(vec![left.clone(), right.clone()]));
                }
            }
            Some(Value::list(pairs))
        }
        ("union" | "intersect" | "difference", [other]) => set_operation(name, subject, other),
        _ => None,
    }
}

fn flatten(
    elements: &[Value],
    levels: i64,
    skips_nulls: bool,
    flat: &mut Vec<Value>,
) -> Option<()> {
    for element in elements {
        match element.kind() {
            Kind::Null if skips_nulls => {}
            Kind::String(text) if skips_nulls && matches!(text.as_str(), "None" | "null") => {}
            Kind::List(inner) | Kind::Tuple(inner) if levels >= 1 => {
                flatten(inner, levels - 1, skips_nulls, flat)?;
            }
            _ if python::is_data(element) || special::is(special::OMIT, element) => {
                flat.push(element.clone());
            }
            _ => return None,
        }
    }
    Some(())
}

fn combine(subject: &Value, arguments: &Arguments<'_, '_>) -> Option<Value> {
    let [recursive, list_merge] = arguments.bind_named(["recursive", "list_merge"])?;
    let is_recursive = recursive.flag_or(false)?;
    let list_merge = list_merge.text_or("replace")?;
    let mut maps = Vec::new();
    flatten(std::slice::from_ref(subject), 1, true, &mut maps)?;
    flatten(arguments.positional, 1, true, &mut maps)?;
    // Each merge copies the result so far.
    if maps.len().checked_mul(maps.iter().filter_map(python::length).sum())?
        > 4 * limits::MAX_ELEMENTS
        || !python::is_listed(list_merge, "replace keep append prepend append_rp prepend_rp")
    {
        return None;
    }
    let mut result = maps.pop().or(python::map([]))?;
    for weaker in maps.iter().rev() {
        result = merge(weaker, &result, is_recursive, list_merge)?;
    }
    Some(result)
}

fn merge(weaker: &Value, stronger: &Value, is_recursive: bool, list_merge: &str) -> Option<Value> {
    let base = weaker.as_map()?;
    let overrides = stronger.as_map()?;
    // Ansible does not append the lists of equal maps.
    if base.len() == overrides.len() && python::equal(weaker, stronger)? {
        return Some(stronger.clone());
    }
    let mut pairs: Vec<_> = python::pairs(base).collect();
    for (key, new) in python::pairs(overrides) {
        let old = python::get(base, &key).unwrap_or(&Value::NULL).clone();
        let merged = match (old.kind(), new.kind()) {
            (Kind::Map(_), Kind::Map(_)) if is_recursive => merge(&old, &new, true, list_merge)?,
            _ if list_merge == "replace" => new,
            (Kind::Set(_), _) | (_, Kind::Set(_)) => return None,
            (Kind::List(_), Kind::List(_)) if list_merge == "keep" => old,
            (Kind::List(old), Kind::List(new)) => {
                let kept = if list_merge.ends_with("_rp") {
                    filtered(old, new, false)?
                } else {
                    old.to_vec()
                };
                let parts: [&[Value]; 2] =
                    if list_merge.starts_with("append") { [&kept, new] } else { [new, &kept] };
                Value::list(parts.concat())
            }
            _ => new,
        };
        pairs.push((key, merged));
    }
    python::map(pairs)
}

/// Keeps the elements that are among the others, or those that are not.
fn filtered(elements: &[Value], others: &[Value], keeps_shared: bool) -> Option<Vec<Value>> {
    let others: HashSet<Value> = python::identities(others)?.into_iter().collect();
    let mut kept = Vec::new();
    for element in elements {
        if others.contains(&python::identity(element)?) == keeps_shared {
            kept.push(element.clone());
        }
    }
    Some(kept)
}

fn distinct(elements: &[Value], keys: &[Value]) -> Option<Vec<Value>> {
    let mut seen = HashSet::new();
    let mut kept = Vec::new();
    for (element, key) in elements.iter().zip(keys) {
        if seen.insert(python::identity(key)?) {
            kept.push(element.clone());
        }
    }
    Some(kept)
}

fn is_unhashable(value: &Value) -> bool {
    matches!(value.kind(), Kind::List(_) | Kind::Map(_))
}

/// Ansible uses Python's sets, unless an element is a list or a map. Only then does it keep the order.
fn set_operation(name: &str, left: &Value, right: &Value) -> Option<Value> {
    let (lefts, rights) = (left.as_seq()?, right.as_seq()?);
    let all = [&lefts[..], &rights[..]].concat();
    let members =
        if name == "union" { all.clone() } else { filtered(lefts, rights, name == "intersect")? };
    let members = distinct(&members, &members)?;
    if all.iter().any(is_unhashable) {
        return matches!((left.kind(), right.kind()), (Kind::List(_), Kind::List(_)))
            .then(|| Value::list(members));
    }
    if !all
        .iter()
        .all(|element| matches!(element.kind(), Kind::String(_) | Kind::Int(_) | Kind::Null))
    {
        return None;
    }
    Some(if members.len() <= 1 { Value::list(members) } else { Value::set(members, None) })
}

/// Whether a filter gives the same result for each order of some distinct scalars.
pub(super) fn hides_order(name: &str, elements: &[Value]) -> bool {
    let keys: HashSet<Value> = elements.iter().map(lower_case).collect();
    matches!(name, "sort" | "min" | "max" | "sum") && keys.len() == elements.len()
}

fn lower_case(value: &Value) -> Value {
    value.as_str().map_or(value.clone(), |text| Value::string(text.to_lowercase()))
}

/// `keys` has the resolved attribute of each element, or the element itself.
pub(super) fn by_keys(
    name: &str,
    elements: &[Value],
    keys: &[Value],
    has_attribute: bool,
    arguments: &Arguments<'_, '_>,
) -> Option<Value> {
    let (reverse, case_sensitive) = match name {
        "join" => return join(keys, arguments),
        "sum" => return sum(keys, arguments),
        "sort" => {
            let [reverse, case_sensitive] = arguments.bind(["reverse", "case_sensitive"])?;
            (reverse.flag_or(false)?, case_sensitive)
        }
        _ => (name == "max", arguments.bind(["case_sensitive"])?[0]),
    };
    if name == "unique" && keys.iter().any(|key| !python::is_scalar(key)) {
        // Ansible then starts again, and compares exactly.
        let is_plain = !has_attribute && arguments.is_empty() && keys.iter().any(is_unhashable);
        return distinct(elements, keys).filter(|_| is_plain).map(Value::list);
    }
    let keys: Vec<Value> = if case_sensitive.flag_or(false)? {
        keys.to_vec()
    } else {
        keys.iter().map(lower_case).collect()
    };
    if name == "unique" {
        return distinct(elements, &keys).map(Value::list);
    }
    let mut sorted = Vec::with_capacity(keys.len());
    for index in sorted_positions(&keys, reverse)? {
        sorted.push(elements[index].clone());
    }
    if name == "sort" {
        Some(Value::list(sorted))
    } else {
        Some(sorted.into_iter().next().unwrap_or(special::new(special::UNDEFINED, name)))
    }
}

/// Sorts strings or numbers. Equal ones keep their order.
pub(super) fn sorted_positions(keys: &[Value], reverse: bool) -> Option<Vec<usize>> {
    if keys.len() > 1
        && !keys.iter().all(|key| key.as_str().is_some())
        && !keys.iter().all(|key| python::float(key).is_some())
    {
        return None;
    }
    let mut positions: Vec<usize> = (0..keys.len()).collect();
    positions.sort_by(|&left, &right| {
        let order = python::order(&keys[left], &keys[right]).unwrap_or(Ordering::Equal);
        if reverse { order.reverse() } else { order }
    });
    Some(positions)
}

fn join(parts: &[Value], arguments: &Arguments<'_, '_>) -> Option<Value> {
    let [separator] = arguments.bind(["d"])?;
    let separator = separator.text_or("")?;
    let mut out = String::new();
    for (index, part) in parts.iter().enumerate() {
        out.push_str(if index == 0 { "" } else { separator });
        out.push_str(&python::text(part)?);
        limits::fits(out.len(), 1)?;
    }
    Some(Value::string(out))
}

fn sum(terms: &[Value], arguments: &Arguments<'_, '_>) -> Option<Value> {
    let [start] = arguments.bind_named(["start"]).filter(|_| arguments.positional.is_empty())?;
    let mut total = start.0.cloned().unwrap_or(Value::int(0));
    if let Kind::List(first) = total.kind() {
        let mut all = first.to_vec();
        for term in terms {
            let Kind::List(elements) = term.kind() else { return None };
            all.extend_from_slice(elements);
        }
        return Some(Value::list(all));
    }
    // Since Python 3.12, a sum of floats is rounded differently.
    python::integer(&total)?;
    for term in terms {
        python::integer(term)?;
        total = operators::arithmetic("+", &total, term)?;
    }
    Some(total)
}
